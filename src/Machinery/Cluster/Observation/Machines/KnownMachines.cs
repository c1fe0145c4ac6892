using System.Security.Cryptography;
using System.Text.Json;
using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.KubeConfigs;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;
using MiniKube.Machinery.Hosting.Files;
using MiniKube.Machinery.Hosting.Loops;

namespace MiniKube.Machinery.Cluster.Observation.Machines;

/// <summary>The machines of the cluster that this machine belongs to. They are its Nodes, and are remembered in a file, so that they are
/// known while the API does not respond.</summary>
/// <param name="cluster">A machine.</param>
public sealed class KnownMachines(LocalCluster cluster)
{
    /// <summary>The folder is private, but root and the user of sudo both write the file.</summary>
    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private static readonly TimeSpan ListLimit = TimeSpan.FromSeconds(6);

    private KnownMachine Own => new(cluster.Spec.Machine!.Name, cluster.Spec.Machine.Address, cluster.Spec.Machine.IsControlPlane);

    private string RecordFile => Path.Combine(cluster.Paths.Conf, "machines.json");

    private string VanishedFile => Path.Combine(cluster.Paths.Conf, "vanished-machines.json");

    /// <summary>The machines as they were last seen, the control plane first. This machine is always one of them.</summary>
    public IReadOnlyList<KnownMachine> Read() => Complete(Load(RecordFile));

    /// <summary>On the control plane, the machines whose Node has gone. They may still run.</summary>
    internal IReadOnlyList<KnownMachine> Vanished => Load(VanishedFile);

    /// <summary>Takes machines out of <see cref="Vanished"/>.</summary>
    internal void Forget(IEnumerable<KnownMachine> machines)
    {
        try
        {
            Save(VanishedFile, [.. Vanished.Except(machines)]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // They are asked once more.
        }
    }

    /// <summary>Lists the Nodes, and remembers them.</summary>
    /// <returns>Whether each Node is Ready; null, with the reason, if the API does not respond within seconds.</returns>
    public async Task<(IReadOnlyDictionary<string, bool>? Ready, string Failure)> RefreshAsync(CancellationToken cancellationToken)
    {
        var (nodes, failure) = await ListAsync(cancellationToken).ConfigureAwait(false);
        return (nodes is null ? null : Readiness(nodes), failure);
    }

    /// <summary>The same with the Nodes themselves, by name.</summary>
    internal async Task<(Dictionary<string, Node>? Nodes, string Failure)> ListAsync(CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(ListLimit);
        try
        {
            await using var client = KubeClient.FromKubeConfig(Kubeconfig("proxy"));
            // The cache responds at once, also when the store does not.
            var nodes = await client.Resource<Node>().ListAsync(null, new ListOptions { ResourceVersion = "0" }, limit.Token)
                .ConfigureAwait(false);
            return (Remember(nodes.Items), "");
        }
        catch (Exception e) when (e is StatusException or HttpRequestException or IOException or OperationCanceledException
            or KubeConfigException or CryptographicException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return (null, e is OperationCanceledException ? $"no response within {ListLimit.TotalSeconds:0}s" : e.Message);
        }
    }

    /// <summary>Watches the Nodes and remembers them, until cancelled.</summary>
    /// <param name="changed">Gets whether each Node is Ready.</param>
    public Task FollowAsync(Action<IReadOnlyDictionary<string, bool>> changed, ILoggerFactory logs, TimeProvider time,
        CancellationToken cancellationToken) => FollowNodesAsync(nodes => changed(Readiness(nodes)), logs, time, cancellationToken);

    /// <summary>The same with the Nodes themselves, by name.</summary>
    internal async Task FollowNodesAsync(Action<Dictionary<string, Node>> changed, ILoggerFactory logs, TimeProvider time,
        CancellationToken cancellationToken)
    {
        await using var client = KubeClient.FromKubeConfig(Kubeconfig("proxy"));
        var informers = new InformerFactory(client, logs, time);
        var nodes = informers.For<Node>();
        var changes = Channel.CreateBounded<bool>(1);
        void Changed() => changes.Writer.TryWrite(true);
        nodes.AddHandler(_ => Changed(), (_, _) => Changed(), _ => Changed());
        await new LoopGroup(time).Add("nodes", informers.RunAsync).Add("machines", async stop =>
        {
            await informers.WaitForSyncAsync(stop).ConfigureAwait(false);
            await foreach (var _ in changes.Reader.ReadAllAsync(stop).ConfigureAwait(false)) changed(Remember(nodes.Lister.List()));
        }).RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The other machine that has this name, or a process of this name; null if there is none.</summary>
    public KnownMachine? OwnerOf(string name) => name == Own.Name || cluster.Processes.Any(p => p.Name == name) ? null
        : Read().FirstOrDefault(m => m.Name != Own.Name && (m.Name == name || MachineProcesses.IsOf(m.Name, name)));

    /// <summary>The administrator's kubeconfig, or on a worker that of a process: the proxy may list Nodes, and the kubelet ask agents.
    /// </summary>
    internal string Kubeconfig(string process) =>
        Own.IsControlPlane ? cluster.Paths.AdminKubeconfig : cluster.Paths.Kubeconfig($"{process}-{Own.Name}");

    private static Dictionary<string, bool> Readiness(Dictionary<string, Node> nodes) =>
        nodes.ToDictionary(n => n.Key, n => n.Value.IsReady);

    private Dictionary<string, Node> Remember(IReadOnlyCollection<Node> nodes)
    {
        var machines = Complete(nodes.Select(KnownMachine.Of).OfType<KnownMachine>());
        var names = nodes.Select(n => n.Name).Append(Own.Name);
        try
        {
            var before = Load(RecordFile);
            if (Own.IsControlPlane) Save(VanishedFile, [.. before.Concat(Vanished).DistinctBy(m => m.Name).ExceptBy(names, m => m.Name)]);
            Save(RecordFile, machines);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The disk is full. The next change is another chance.
        }

        return nodes.ToDictionary(n => n.Name);
    }

    private KnownMachine[] Complete(IEnumerable<KnownMachine> machines) =>
    [
        .. machines.Select(m => m.Name == Own.Name ? Own with { PodCidr = m.PodCidr } : m).Append(Own).DistinctBy(m => m.Name)
            .OrderByDescending(m => m.IsControlPlane).ThenBy(m => m.Name, StringComparer.Ordinal),
    ];

    private static void Save(string file, KnownMachine[] machines)
    {
        if (!machines.SequenceEqual(Load(file)))
            RegularFiles.Replace(file, JsonSerializer.Serialize(machines, AgentJson.Default.KnownMachineArray) + "\n", Readable);
    }

    private static KnownMachine[] Load(string file)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllText(file), AgentJson.Default.KnownMachineArray) ?? [];
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return [];
        }
    }
}
