using System.Globalization;
using System.Text;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation.Machines;
using MiniKube.Machinery.Cluster.Processes;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Kinds.Machine;

/// <summary>Cuts this machine off from other machines of its cluster: it drops all packets from and to their addresses and their pods.
/// Other hosts are not affected. Neither is SSH, because the user may have come through one of the other machines.</summary>
internal sealed class MachineCuts(LocalCluster cluster)
{
    private const string Received = "mk-cut-machines-in";
    private const string Sent = "mk-cut-machines-out";
    private const int SshPort = 22;

    private static readonly string[] Removal =
        [$"-D PREROUTING -j {Received}", $"-D POSTROUTING -j {Sent}", $"-F {Received}", $"-F {Sent}", $"-X {Received}", $"-X {Sent}"];

    private readonly KnownMachines _known = new(cluster);

    private string Own => cluster.Spec.Machine!.Name;

    /// <param name="from">Null for all other machines.</param>
    /// <exception cref="ClusterException">There is no such machine.</exception>
    public async Task<Fault> PlanAsync(string? from, CancellationToken cancellationToken)
    {
        await _known.RefreshAsync(cancellationToken).ConfigureAwait(false);
        var others = Others().Select(m => m.Name).ToList();
        if (others.Count == 0) throw new ClusterException($"{Own} is the only machine of the cluster, so it cannot be cut off from others");
        if (from is not null && !others.Contains(from))
            throw new ClusterException($"{Own} can only be cut off from another machine: {string.Join(", ", others)}");
        return new Fault(FaultKind.Cut, Own, from) { IsMachine = true };
    }

    /// <param name="cuts">All that are to exist afterwards.</param>
    public async Task ReplaceAsync(List<Fault> cuts, CancellationToken cancellationToken)
    {
        // Each command fails if there is nothing to remove.
        foreach (var rule in Removal.Select(rule => $"-w -t mangle {rule}".Split(' ')))
            await Tool.RunAsync("iptables", rule, cancellationToken: cancellationToken).ConfigureAwait(false);
        if (cuts.Count == 0) return;
        var listeners = await Tool.RunAsync("ss", ["-Hltnp"], cancellationToken: cancellationToken).ConfigureAwait(false);
        var rules = Text([.. Others().Where(m => cuts.Exists(c => c.From is null || c.From == m.Name))], SshPorts(listeners.Output));
        (await Tool.RunAsync("iptables-restore", ["-w", "--noflush"], rules, cancellationToken: cancellationToken).ConfigureAwait(false))
            .Require();
    }

    /// <summary>The input of <c>iptables-restore --noflush</c>. The two chains see the packets of the machine and those of its pods, with
    /// the addresses of Services already replaced by those of pods.</summary>
    internal static string Text(List<KnownMachine> others, IEnumerable<int> sshPorts)
    {
        var text = new StringBuilder($"*mangle\n:{Received} - [0:0]\n:{Sent} - [0:0]\n");
        foreach (var (chain, side) in (ReadOnlySpan<(string, string)>)[(Received, "-s"), (Sent, "-d")])
        {
            foreach (var port in sshPorts)
            {
                foreach (var end in (ReadOnlySpan<string>)["--sport", "--dport"])
                    text.Append(CultureInfo.InvariantCulture, $"-A {chain} -p tcp -m tcp {end} {port} -j RETURN\n");
            }

            foreach (var network in others.SelectMany(m => (string[])[m.Address, m.PodCidr]).Where(n => n.Length > 0))
                text.Append(CultureInfo.InvariantCulture, $"-A {chain} {side} {network} -j DROP\n");
        }

        return text.Append($"-I PREROUTING -j {Received}\n-I POSTROUTING -j {Sent}\nCOMMIT\n").ToString();
    }

    /// <summary>The usual port, and those on which an SSH server listens.</summary>
    /// <param name="listeners">The output of <c>ss -Hltnp</c>.</param>
    internal static SortedSet<int> SshPorts(string listeners) =>
    [
        SshPort,
        .. from line in listeners.Split('\n')
           where line.Contains("(\"sshd\"", StringComparison.Ordinal) || line.Contains("(\"dropbear\"", StringComparison.Ordinal)
           select int.Parse(line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[3].Split(':')[^1], CultureInfo.InvariantCulture),
    ];

    private IEnumerable<KnownMachine> Others() => _known.Read().Where(m => m.Address != cluster.Spec.Machine!.Address);
}
