using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Mysteries;

/// <summary>The names and the victim of one run of a mystery.</summary>
/// <param name="App">The name of the workload, and of its Service.</param>
/// <param name="Ticket">A number for further names.</param>
/// <param name="Stores">The members of the store, victims first.</param>
/// <param name="ControlPlane">The API servers, schedulers and controller managers.</param>
/// <param name="Root">The state folder.</param>
internal sealed record Cast(string Namespace, string App, int Ticket, string Node, IReadOnlyList<string> Stores,
    IReadOnlyList<string> ControlPlane, string Root)
{
    private static readonly string[] Shops = ["books", "bikes", "coffee", "garden", "games", "music", "shoes", "tools"];
    private static readonly string[] Apps = ["checkout", "cart", "catalog", "orders", "payments", "shipping"];

    /// <summary>A second namespace, for the mysteries that need one.</summary>
    [JsonIgnore]
    public string Staging => Namespace + "-staging";

    /// <summary>The same arguments give the same cast.</summary>
    /// <param name="namespaces">The namespaces that exist. Their names are avoided.</param>
    public static Cast Draw(int seed, IEnumerable<string> nodes, IReadOnlyCollection<string> namespaces, LocalCluster cluster)
    {
        var (shop, ticket) = (Shuffle(Shops, seed)[0], 100 + (Hash(seed, "ticket") % 900));
        while (namespaces.Any(name => name.StartsWith($"{shop}-{ticket}", StringComparison.Ordinal))) ticket++;
        return new Cast($"{shop}-{ticket}", Shuffle(Apps, seed)[0], ticket, Shuffle(nodes, seed)[0],
            Shuffle(Names(ProcessKind.Store), seed), Names(ProcessKind.ApiServer, ProcessKind.Scheduler, ProcessKind.ControllerManager),
            cluster.Paths.Root);

        List<string> Names(params ProcessKind[] kinds) =>
            [.. cluster.Processes.Where(p => kinds.Contains(p.Spec.Kind)).Select(p => p.Name)];
    }

    /// <summary>Orders names by a hash, so that the result depends neither on their order nor on the version of .NET.</summary>
    public static IReadOnlyList<string> Shuffle(IEnumerable<string> names, int seed) => [.. names.OrderBy(name => Hash(seed, name))];

    /// <summary>A command line of kubectl for the namespace.</summary>
    public string Kubectl(string arguments) => $"kubectl -n {Namespace} {arguments}";

    /// <summary>A path in the state folder, quoted for a shell.</summary>
    public string PathOf(string relative) => Installation.Quote(Path.Combine(Root, relative));

    private static int Hash(int seed, string name) =>
        BitConverter.ToInt32(SHA256.HashData(Encoding.UTF8.GetBytes($"{seed} {name}"))) & int.MaxValue;
}
