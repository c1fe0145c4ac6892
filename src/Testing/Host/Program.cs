using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Portability;
using MiniKube.Testing.Host.Envtest;
using MiniKube.Testing.Host.Serving;
using MiniKube.Testing.Host.Standalone;

namespace MiniKube.Testing.Host;

public static class Program
{
    public static Task<int> Main(string[] args)
    {
        SystemAuthorities.Defer();
        return RunAsync(args);
    }

    private static async Task<int> RunAsync(string[] args) => args switch
    {
        ["serve", .. var flags] => await ServeCommand.RunAsync(flags),
        ["envtest", .. var flags] => EnvtestCommand.Run(flags),
        ["etcd", .. var flags] => EnvtestPrograms.RunStore(flags),
        ["kube-apiserver", .. var flags] => await EnvtestPrograms.RunApiServerAsync(flags),
        ["up", .. var flags] => await UpCommand.RunAsync(flags),
        ["--version"] => new FlagResult<object>(null, 0, $"mk-testing-host v{FlagBinder.Version}").Report(),
        _ => Usage(isAsked: args is ["--help" or "-h"]),
    };

    private static int Usage(bool isAsked)
    {
        (isAsked ? Console.Out : Console.Error).WriteLine("""
            Runs whole control planes with simulated nodes in one unprivileged process.

            Usage: mk-testing-host COMMAND [flags]

            Commands:
              serve            Start and stop clusters for the package MiniKube.Testing, until standard input is closed
              envtest DIR      Make a folder for KUBEBUILDER_ASSETS, whose programs run the next two commands
              etcd             Run a store, with the flags of etcd
              kube-apiserver   Run an API server, with the flags of kube-apiserver
              up               Run the cluster of `mk up --simulated`
            """);
        return isAsked ? 0 : 1;
    }
}
