using MiniKube.Machinery.Hosting;
using MiniKube.Machinery.Hosting.Logging;
using MiniKube.Machinery.Hosting.Loops;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet;
using MiniKube.Node.Kubelet.Certificates;
using MiniKube.Node.Kubelet.Registration;

var flags = FlagBinder.Bind<KubeletOptions>("mk-kubelet", args, "MK_KUBELET");
if (flags.Options is not { } options) return flags.Report();
KubeletSettings settings;
try
{
    var addresses = NodeIps.Complete(options.NodeIp, DefaultRoute.SourceAddress, NodeIps.OfInterfaces);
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
    if (settings.NodeAddresses.Count == 0) log.NoNodeAddress();
    var bootstrap = await NodeIdentity.BootstrapAsync(settings, TimeProvider.System, log, ct);
    await using var parts = new KubeletParts(settings, logs, TimeProvider.System);
    await using var kubelet = new KubeletProcess(parts);
    var watchers = new LoopGroup().AddTask("bootstrap", bootstrap.WaitAsync);
    await KubeletRestart.RunAsync(kubelet.RunAsync, watchers, ct);
});
