using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ControlPlane.Scheduler.Plugins.InterPodAffinity;

/// <param name="HardWeight">The weight for scores of required affinity that scheduled pods have to the pod.</param>
/// <param name="IgnoresPreferredOfOthers">Whether the preferred terms of scheduled pods do not count if the pod has none itself.</param>
public sealed record AffinityArguments(int HardWeight, bool IgnoresPreferredOfOthers)
{
    public static AffinityArguments Default { get; } = new(1, false);

    /// <exception cref="ConfigurationException">The weight is out of range.</exception>
    public static AffinityArguments Read(YamlObject arguments)
    {
        var weight = arguments.Number("hardPodAffinityWeight") ?? Default.HardWeight;
        if (weight is < 0 or > 100) throw new ConfigurationException($"hardPodAffinityWeight: {weight} not in valid range [0, 100]");
        return new AffinityArguments(weight, arguments.Truth("ignorePreferredTermsOfExistingPods") ?? false);
    }
}
