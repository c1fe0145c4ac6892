using System.Net;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Machinery.Cluster.Observation.Machines;

/// <summary>What has arrived of the packets from the pod network of one machine to that of another.</summary>
/// <param name="Route">How the sender reaches the receiver.</param>
/// <param name="Mtu">The size of a large packet.</param>
public sealed record PodPath(KnownMachine From, KnownMachine To, PodRoute Route, int Mtu, bool CarriesSmall, bool CarriesLarge);

/// <param name="Paths">Both directions between all machines that took part.</param>
/// <param name="Failures">Why a machine did not take part, by its name.</param>
public sealed record PodNetworkResult(IReadOnlyList<PodPath> Paths, IReadOnlyDictionary<string, string> Failures);

/// <summary>Tests the pod network between machines. The agent of each makes a probe, which the kernel cannot tell from a pod. All probes
/// send small and large UDP packets to each other, and report what they have received, so each direction is judged by itself.</summary>
/// <param name="cluster">A machine.</param>
public sealed class PodNetworkTest(LocalCluster cluster, TimeProvider time)
{
    /// <summary>An agent waits a quarter of a second in each round. Packets can be lost, and a path's MTU takes a round to learn.</summary>
    private const int MaxRounds = 10;

    private static readonly TimeSpan RoundLimit = TimeSpan.FromSeconds(20);

    public async Task<PodNetworkResult> RunAsync(IEnumerable<KnownMachine> machines, CancellationToken cancellationToken)
    {
        var reader = new SurveyReader(cluster, time);
        List<Member> members = [.. machines.Select(m => new Member(m, reader))];
        try
        {
            List<PodPath> paths = [];
            // Nothing is sent in the first round, in which the probes are made.
            for (var round = 0; round <= MaxRounds; round++)
            {
                var probes = members.Select(m => m.Report?.Address).OfType<string>().ToList();
                await Task.WhenAll(members.Select(m => m.ProbeAsync(probes, cancellationToken))).ConfigureAwait(false);
                paths = Paths([.. members.Where(m => m.Report is not null).Select(m => (m.Machine, m.Report!))]);
                if (paths.TrueForAll(p => p is { CarriesSmall: true, CarriesLarge: true })) break;
            }

            return new PodNetworkResult(paths,
                members.Where(m => m.Failure is not null).ToDictionary(m => m.Machine.Name, m => m.Failure!));
        }
        finally
        {
            foreach (var member in members) member.Dispose();
        }
    }

    internal static List<PodPath> Paths(List<(KnownMachine Machine, ProbeReport Report)> probes) =>
    [
        .. from sender in probes
           from receiver in probes
           where sender.Machine != receiver.Machine
           select new PodPath(sender.Machine, receiver.Machine, sender.Report.Routes.GetValueOrDefault(receiver.Report.Address),
               sender.Report.Mtu, receiver.Report.Small.Contains(sender.Report.Address),
               receiver.Report.Large.Contains(sender.Report.Address)),
    ];

    private sealed class Member(KnownMachine machine, SurveyReader reader) : IDisposable
    {
        private AgentClient? _agent;

        public KnownMachine Machine => machine;

        public ProbeReport? Report { get; private set; }

        public string? Failure { get; private set; }

        public async Task ProbeAsync(List<string> probes, CancellationToken cancellationToken)
        {
            if (Failure is not null) return;
            try
            {
                _agent ??= await reader.ConnectAsync(machine, cancellationToken).ConfigureAwait(false);
                var request = new AgentRequest(AgentRequest.Probe, Targets: [.. probes.Where(p => p != Report?.Address)]);
                Report = (await _agent.AskAsync(request, RoundLimit, cancellationToken).ConfigureAwait(false)).Probe;
                if (!IPAddress.TryParse(Report?.Address, out _)) throw new IOException("the report has no address");
            }
            catch (IOException e)
            {
                (Report, Failure) = (null, e.Message);
            }
        }

        public void Dispose() => _agent?.Dispose();
    }
}
