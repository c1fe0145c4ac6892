using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins.Preemption;

/// <summary>How many candidates are enough to choose from: a percentage of the nodes, but at least the absolute number.</summary>
public sealed record PreemptionArguments(int Percentage, int Absolute)
{
    public static PreemptionArguments Default { get; } = new(10, 100);

    /// <exception cref="ConfigurationException">A number is out of range.</exception>
    public static PreemptionArguments Read(YamlObject arguments)
    {
        var read = new PreemptionArguments(arguments.Number("minCandidateNodesPercentage") ?? Default.Percentage,
            arguments.Number("minCandidateNodesAbsolute") ?? Default.Absolute);
        if (read.Percentage is < 0 or > 100) throw new ConfigurationException("minCandidateNodesPercentage: not in valid range [0, 100]");
        if (read.Absolute < 0) throw new ConfigurationException("minCandidateNodesAbsolute: not in valid range [0, inf)");
        return read.Percentage + read.Absolute > 0
            ? read
            : throw new ConfigurationException("minCandidateNodesPercentage, minCandidateNodesAbsolute: cannot both be zero");
    }

    public int Enough(int nodes) => Math.Max(Absolute, (int)((long)nodes * Percentage / 100));
}
