using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Drills;

/// <param name="Break">The command that breaks something.</param>
/// <param name="Hold">How long it stays broken.</param>
/// <param name="Repair">The command that repairs it.</param>
public sealed record ChaosStep(string Break, TimeSpan Hold, string Repair)
{
    public bool SlowsDisk => Break.StartsWith("slow-disk ", StringComparison.Ordinal);
}

/// <summary>Draws faults at random. The same seed gives the same steps for clusters with the same processes.</summary>
public static class ChaosSchedule
{
    /// <summary>Less than a node may be silent, so that its pods must not be replaced.</summary>
    private const int LongestHold = 20;

    private static readonly (string Break, string Repair)[] Any = [("kill", "start"), ("pause", "resume")];
    private static readonly (string Break, string Repair)[] ControlPlane = [.. Any, ("cut", "heal")];
    private static readonly (string Break, string Repair)[] Store = [.. ControlPlane, ("slow-disk", "heal")];

    /// <summary>Without an end.</summary>
    public static IEnumerable<ChaosStep> Draw(int seed, IReadOnlyList<ProcessSpec> processes)
    {
        var random = new Random(seed);
        while (true)
        {
            // Processes of one kind depend on each other, so two of them are the more interesting failure.
            var first = processes[random.Next(processes.Count)];
            var kind = processes.Where(p => p.Kind == first.Kind && p != first).ToList();
            string[] targets = kind.Count > 0 && random.Next(3) == 0 ? [first.Name, kind[random.Next(kind.Count)].Name] : [first.Name];
            var faults = first.Kind == ProcessKind.Store ? Store : first.Node == 0 ? ControlPlane : Any;
            var (fault, repair) = faults[random.Next(faults.Length)];
            var names = string.Join(' ', targets);
            yield return new ChaosStep($"{fault} {names}", TimeSpan.FromSeconds(random.Next(2, LongestHold)), $"{repair} {names}");
        }
    }
}
