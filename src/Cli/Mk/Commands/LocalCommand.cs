using System.CommandLine;
using System.Net;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Testing;
using MiniKube.Testing.Connecting;
using MiniKube.Testing.Local;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk local [TYPE/NAME] -- PROGRAM</c>; its exit code is the program's.</summary>
internal static class LocalCommand
{
    private const string Help = """
        Run a program of this machine in the place of a workload of a simulated cluster

        It gets the pod's service account, arguments, environment and mounted files, and the pod's Services lead to its ports.
        A flag after the program replaces the pod's flag of the same name. For example:

          mk local deployment/controller-manager -n system -- bin/manager
        """;

    /// <summary>The routes below <c>/testing</c>. The cluster is chosen by a kubeconfig, so only its server can show that they are missing.
    /// </summary>
    private static readonly Need Simulation =
        new(ClusterFeatures.ClientFaults, "only there can a local program take a workload's place; run: mk up --simulated");

    public static Command Build()
    {
        var all = Words.Argument("WORKLOAD", "TYPE/NAME, unless there is only one workload, then -- PROGRAM [args...]");
        var options = new LocalProgramOptions("use this machine's network, not one of its own (default: if the pod's ports are free)");
        var command = new RepairingCommand("local", Help) { all };
        options.AddTo(command);
        string[] honoured = ["--kubeconfig", "--context", .. command.Options.Select(option => option.Name)];
        new Connection().Verb(command, (session, result, cancellation) =>
        {
            var words = Words.Of(result, all);
            if (words.Before.Count > 1 || words.Before.Any(string.IsNullOrWhiteSpace))
                throw Words.Mistake(result, "expected one TYPE/NAME, then -- and the program");
            var program = options.Read(result, words.Before.SingleOrDefault(), words.After);
            var settings = new PodSettings
            {
                Notice = LocalRun.Say,
                UsesTerminal = true,
                PrefersHostNetwork = result.GetValue(options.HostNetwork) is null && program.Answers.Count == 0,
                AdminKubeconfig = folder => WriteKubeconfig(session.Client.Config, folder),
            };
            return RunAsync(session.Client.Config, program, settings, cancellation);
        });
        foreach (var option in command.Options.ExceptBy(honoured, option => option.Name).ToList()) command.Options.Remove(option);
        return command.Requires(Simulation);
    }

    /// <summary>The user's own file may have another cluster as its current context.</summary>
    private static string WriteKubeconfig(ClientConfig config, string folder)
    {
        var path = Path.Combine(folder, "admin.kubeconfig");
        var client = new IssuedCertificate(config.ClientCertificate!.Read(), config.ClientKey!.Read());
        var server = config.Server.GetLeftPart(UriPartial.Authority);
        File.WriteAllText(path, Kubeconfig.Text(server, config.CertificateAuthority!.Read(), "admin", client));
        return path;
    }

    private static async Task<int> RunAsync(ClientConfig config, LocalProgram program, PodSettings settings,
        CancellationToken cancellationToken)
    {
        var notSimulated = $"{config.Server.Authority} is not a simulated cluster of this machine, and {Simulation.Advice}";
        if (!config.Server.IsLoopback) throw new CommandException(notSimulated);
        if (config is not { CertificateAuthority: { } trusted, ClientCertificate: { } certificate, ClientKey: { } key })
            throw new CommandException("this command needs the administrator's kubeconfig that `mk up --simulated` writes");
        using var authority = Certificates.Parse(trusted.Read());
        using var client = Certificates.WithKey(certificate.Read(), key.Read());
        using var api = ApiConnection.WithCertificate(config.Server, authority, client,
            () => Task.FromResult("If the cluster has stopped, start it with `mk up --simulated`."));
        try
        {
            await using var pod = await LocalPod.OpenAsync(api, program, settings, cancellationToken);
            return await LocalRun.RunAsync(pod, program, cancellationToken);
        }
        catch (TestClusterException e)
        {
            var lacksRoute = e.StatusCode == HttpStatusCode.NotFound
                && (e.Reason is null || e.Message == "the server could not find the requested resource");
            throw new CommandException(lacksRoute ? notSimulated : e.Message);
        }
    }
}
