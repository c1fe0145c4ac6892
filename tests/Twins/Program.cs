using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Controllers;
using MiniKube.Twins.Tests.Dns;
using MiniKube.Twins.Tests.Kubelet;
using MiniKube.Twins.Tests.Proxy;
using MiniKube.Twins.Tests.Release;
using MiniKube.Twins.Tests.Scheduler;
using Xunit.Runner.InProc.SystemConsole;

if (TestRunner.HasStarted(args))
    return await ConsoleRunner.Run(args);

return await CommandInputs.RunAsync(() => args switch
{
    ["scheduler", .. var rest] => CompareSchedulerCommand.RunAsync(rest),
    ["controllers", .. var rest] => CompareControllersCommand.RunAsync(rest),
    ["kubelet", .. var rest] => CompareKubeletCommand.RunAsync(rest),
    ["dns", .. var rest] => CompareDnsCommand.RunAsync(rest),
    ["proxy", .. var rest] => CompareProxyCommand.RunAsync(rest),
    ["release", .. var rest] => ReadReleaseCommand.RunAsync(rest),
    _ => throw new InputException("the first argument must be scheduler, controllers, kubelet, dns, proxy or release"),
});
