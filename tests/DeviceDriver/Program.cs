using MiniKube.DeviceDriver;

if (args is not [("dra" or "plugin") and var kind, var device])
{
    await Console.Error.WriteLineAsync("usage: mk-test-device-driver dra|plugin DEVICE");
    return 1;
}

// Ends with its input, so that it never outlives a test.
var input = Task.Run(Console.In.ReadToEnd);
await await Task.WhenAny(input, kind == "dra" ? new CardDriver(device).RunAsync() : new StickPlugin(device).RunAsync());
File.Delete(kind == "dra" ? CardDriver.SocketFile : StickPlugin.SocketFile);
return 0;
