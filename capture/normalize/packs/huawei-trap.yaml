# Traps of Huawei devices that are sent as logs: MODULE/LEVEL/BRIEF:OID and a text, without the %%01.
pack: huawei-trap
like: huawei-vrp
marker: [":OID 1.3.6.1.4.1.2011.", ": OID 1.3.6.1.4.1.2011."]
begin: message
zone: "+00:00"
read: "{module:word}/{level:int}/{code:word}:{text}"
pairs: [{from: text, between: [",", "，"], is: ["=", "＝"], end: ").;）。"}]
