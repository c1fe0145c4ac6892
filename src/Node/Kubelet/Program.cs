using System.Net.Sockets;
using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Logging;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet;
using MiniKube.Node.Kubelet.Certificates;
using MiniKube.Node.Kubelet.Registration;

var flags = FlagBinder.Bind<KubeletOptions>("mk-kubelet", args, "MK_KUBELET");
if (flags.Options is not { } options) return flags.Report();
Func<AddressFamily, string?>[] sources = [DefaultRoute.SourceAddress, NodeIps.OfInterfaces];
string[] addresses;
KubeletSettings settings;
try
{
    addresses = NodeIps.Complete(options.NodeIp, sources);
    settings = KubeletSettings.From(options with { NodeIp = addresses }, Environment.MachineName);
}
catch (FlagException e)
{
    await Console.Error.WriteLineAsync($"Error: {e.Message}");
    return 1;
}

using var logs = ComponentLogging.CreateFactory("kubelet", options.Logging.Verbosity, options.Logging.Format);
return await ComponentHost.RunAsync("mk-kubelet", logs, async ct =>
{
    var log = logs.CreateLogger("kubelet");
    var bootstrap = await NodeIdentity.BootstrapAsync(settings, TimeProvider.System, log, ct);
    await using var parts = new KubeletParts(settings, logs, TimeProvider.System);
    await using var kubelet = new KubeletProcess(parts);
    var watchers = new LoopGroup().AddTask("bootstrap", bootstrap.WaitAsync)
        .AddTask("node address", stop => NodeIps.WatchAsync(options.NodeIp, addresses, sources, TimeProvider.System, log, stop));
    await KubeletRestart.RunAsync(kubelet.RunAsync, watchers, ct);
});
