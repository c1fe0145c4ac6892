using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Kubelet.Cases;
using MiniKube.Twins.Tests.Kubelet.Comparing;

namespace MiniKube.Twins.Tests.Kubelet.Simulated;

/// <summary>What the original kubelet showed in a case that a simulated node can play.</summary>
internal sealed record RecordedCase(string Name, string Digest, Observation Original)
{
    private const string Recording = "Kubelet/Simulated/original.json.br";

    public static RecordedCase[] Read() =>
        File.Exists(Path.Combine(TwinFiles.Folder, Recording)) ? TwinFiles.Read<RecordedCase[]>(Recording) : [];

    /// <summary>Replaces the recordings of the cases that were run, and keeps the others.</summary>
    public static void Update(IEnumerable<CaseResult> results)
    {
        var simulated = KubeletCase.Written.Where(c => c.IsSimulated).Select(c => c.Name).ToHashSet();
        var recorded = results.Select(result => new RecordedCase(result.Name, result.Digest, result.Original))
            .UnionBy(Read(), c => c.Name).Where(c => simulated.Contains(c.Name)).OrderBy(c => c.Name, StringComparer.Ordinal).ToList();
        TwinFiles.Write(Recording, recorded);
        Console.WriteLine($"\ntests/Twins/{Recording} has {recorded.Count} of the {simulated.Count} cases for simulated nodes.");
    }
}
