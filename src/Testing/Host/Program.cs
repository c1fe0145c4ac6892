using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Release;
using MiniKube.Machinery.Portability;
using MiniKube.Testing.Host.Envtest;
using MiniKube.Testing.Host.Rehearsing;
using MiniKube.Testing.Host.Sandbox;
using MiniKube.Testing.Host.Serving;
using MiniKube.Testing.Host.Standalone;

namespace MiniKube.Testing.Host;

public static class Program
{
    public static Task<int> Main(string[] args)
    {
        if (args is ["sandbox", .. var words]) return Task.FromResult(RunSandbox(words) ?? Usage.Print(isAsked: false));
        SystemAuthorities.Defer();
        return RunAsync(args);
    }

    private static int? RunSandbox(string[] args) => args switch
    {
        [var folder] => SandboxCommand.Run(folder),
        ["--try", var scratch] => SandboxCommand.Try(scratch),
        ["--guard", var own, .. var words] => GuardCommand.Run(own, words),
        _ => null,
    };

    private static async Task<int> RunAsync(string[] args) => args switch
    {
        ["serve", .. var flags] => await ServeCommand.RunAsync(flags),
        ["envtest", .. var flags] => EnvtestCommand.Run(flags),
        ["etcd", .. var flags] => EnvtestPrograms.RunStore(flags),
        ["kube-apiserver", .. var flags] => await EnvtestPrograms.RunApiServerAsync(flags),
        ["up", .. var flags] => await UpCommand.RunAsync(flags),
        ["rehearse"] => await RehearseCommand.RunAsync(),
        ["--version"] => new FlagResult<object>(null, 0, $"mk-testing-host {KubernetesVersion.Git}").Report(),
        _ => Usage.Print(isAsked: args is ["--help" or "-h"]),
    };
}
