using System.CommandLine;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Api.Schema;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.Cli.Mk.Commands.Machines;

/// <summary><c>mk kubeconfig</c>.</summary>
internal static class KubeconfigCommand
{
    public static Command Build(TimeProvider time)
    {
        var server = new Option<string?>("--server")
        {
            Description = "where the other computer reaches the API, such as a name of --tls-san "
                + "(default: the --api-address of mk init, or else this machine's address)",
            HelpName = "HOST[:PORT]",
        };
        var state = StateOption.Create();
        var command = new Command("kubeconfig", "Print a kubeconfig for the administrator or a service account")
        {
            server, state,
        };
        var account = new AccountKubeconfig();
        foreach (var option in account.Options) command.Add(option);
        command.Requires(new Need(ClusterFeatures.KubeconfigExport,
            "it is not meant to be reached from other computers; use the kubeconfig in its state folder")
        {
            MoreAdvice = paths => $", {paths.AdminKubeconfig}",
        });
        command.SetAction(async (result, cancellationToken) =>
        {
            var paths = ClusterPaths.From(result.GetValue(state));
            var admin = (SimulatedFolder.HasCluster(paths), result.GetValue(server)) switch
            {
                (false, var host) => await OfMachineAsync(Member.Open(result, state, time).RequireControlPlane(), host, cancellationToken),
                (true, null) => await File.ReadAllTextAsync(paths.AdminKubeconfig, cancellationToken),
                _ => throw new CommandException("--server does not apply to a simulated cluster, which listens on 127.0.0.1 only"),
            };
            await Console.Out.WriteAsync(await account.ApplyAsync(result, Kubeconfig.WithEcKeys(admin), paths, cancellationToken),
                CancellationToken.None);
        });
        return command;
    }

    private static async Task<string> OfMachineAsync(Member member, string? server, CancellationToken cancellationToken)
    {
        var url = ClusterDiscovery.ParseServer(server ?? member.Machine.ApiAddress ?? member.Machine.Address);
        var pem = await File.ReadAllTextAsync(member.Paths.PkiFile("apiserver.crt"), cancellationToken);
        using var certificate = X509Certificate2.CreateFromPem(pem);
        return Text(await File.ReadAllTextAsync(member.Paths.AdminKubeconfig, cancellationToken), url,
            certificate.MatchesHostname(url.Host, allowCommonName: false), ControlPlaneList.Load(member.Paths).Machines);
    }

    /// <summary>Besides the context <c>mk</c>, there is <c>mk-NAME</c> for each machine of the control plane, for when one is down.
    /// </summary>
    /// <param name="admin">The kubeconfig of this machine's administrator.</param>
    /// <param name="isCertified">Whether the API servers' certificates have the host. If not, clients verify another of their names.
    /// </param>
    internal static string Text(string admin, Uri server, bool isCertified, IEnumerable<ControlPlaneMachine> machines)
    {
        var config = YamlDocuments.Parse(admin)[0]!.AsObject();
        var authority = (string?)config["clusters"]![0]!["cluster"]!["certificate-authority-data"];
        var user = (string?)config["users"]![0]!["name"];
        (string Name, string Url)[] contexts =
        [
            ("mk", $"https://{server.Host}:{server.Port}"),
            .. machines.Select(m => ($"mk-{m.Name}", $"https://{m.Address}:{ClusterNetwork.LoadBalancerPort}")),
        ];
        config["clusters"] = new JsonArray([.. contexts.Select(c => new JsonObject
        {
            ["name"] = c.Name,
            ["cluster"] = new JsonObject { ["server"] = c.Url, ["certificate-authority-data"] = authority },
        })]);
        if (!isCertified) config["clusters"]![0]!["cluster"]!["tls-server-name"] = "kubernetes";
        config["contexts"] = new JsonArray([.. contexts.Select(c => new JsonObject
        {
            ["name"] = c.Name,
            ["context"] = new JsonObject { ["cluster"] = c.Name, ["user"] = user },
        })]);
        return YamlText.From(Encoding.UTF8.GetBytes(config.ToJsonString()));
    }
}
