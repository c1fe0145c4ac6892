using System.CommandLine;
using System.Diagnostics;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk envtest DIR</c>. The host writes the folder, because it also has to do that where there is no mk.</summary>
internal static class EnvtestCommand
{
    public static Command Build()
    {
        var folder = new Argument<string>("DIR") { Description = "the folder for etcd, kube-apiserver and kubectl; it is created" };
        var print = new Option<string>("--print", "-p")
        {
            Description = "what to print: env, a line for eval that exports KUBEBUILDER_ASSETS, or path, the folder alone",
            HelpName = "FORMAT",
            DefaultValueFactory = _ => "env",
        }.AcceptOnlyFromAmong("env", "path");
        var command = new Command("envtest", "Make a folder for KUBEBUILDER_ASSETS, so that Go test suites run on MiniKube")
        {
            folder, print,
        };
        command.SetAction(async (result, _) =>
        {
            var path = Path.GetFullPath(result.GetValue(folder)!);
            var host = ProgramForm.Current.Sibling("mk-testing-host");
            if (!File.Exists(host)) throw new CommandException($"{host} is missing from this installation");
            var code = await ForegroundProgram.RunAsync(new ProcessStartInfo(host, ["envtest", path, "--print", result.GetValue(print)!]));
            if (code == 0) ProgramForm.Current.KeepFor(Path.Combine(path, "kube-apiserver"));
            return code;
        });
        return command;
    }
}
