using MiniKube.Machinery.Hosting.Features;
using MiniKube.Machinery.Hosting.Release;

namespace MiniKube.Integration.Tests.Answers;

/// <summary><c>mk compare</c>.</summary>
internal static class CompareCommand
{
    private const string Usage = """
        Usage: mk compare [--peer PATH | --odd PATH | --accept]
               mk compare kubectl | scheduler | controllers | kubelet | release | all [--help]

        Sends recorded requests to our API server, and prints the answers that differ from those of kube-apiserver, by cause.

          --peer PATH  first generates the requests and records the answers of this kube-apiserver
          --odd PATH   only records the answers of this kube-apiserver to the objects in odd.yaml
          --accept     lists the present differences as known, so that the test allows them and no others
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        if (args is not ([] or ["--accept"] or ["--peer" or "--odd", _]))
        {
            await Console.Error.WriteLineAsync(Usage);
            return args is ["--help" or "-h"] ? 0 : 2;
        }

        if (args is ["--odd", var server])
        {
            (await Recording.RecordAsync(server, OddValues.Requests())).Write(OddValues.Name);
            return 0;
        }

        if (args is ["--peer", var peer])
        {
            (await RecordAsync(peer, KubernetesVersion.Release)).Write();
            (await RecordAsync(peer, $"{KubernetesVersion.Previous}")).Write(Recording.Emulated);
        }

        var recording = Recording.Read();
        var accepted = await File.ReadAllLinesAsync(Difference.KnownFile);
        List<Difference> differences = await recording.ReplayAsync();
        if (args is ["--accept"]) await File.WriteAllLinesAsync(Difference.KnownFile, differences.Select(d => d.Request));
        Print(recording, differences);

        var emulated = Recording.Read(Recording.Emulated);
        var known = differences.Select(d => d.Request).ToHashSet(StringComparer.Ordinal);
        var further = (await emulated.ReplayAsync()).FindAll(d => !known.Contains(d.Request));
        further.ForEach(Console.WriteLine);
        Console.WriteLine($"With --emulated-version={emulated.Release}, {further.Count} others of {emulated.Exchanges.Count} differ");
        return further.Count == 0 && (args is ["--accept"] || known.IsSubsetOf(accepted)) ? 0 : 1;
    }

    private static Task<Recording> RecordAsync(string peer, string release)
    {
        var requests = Requests.For(Sample.Read($"{Recording.Folder}/samples.yaml"), FeatureSet.Of(GateReader.ApiServer, [], release));
        return Recording.RecordAsync(peer, requests, release);
    }

    private static void Print(Recording recording, List<Difference> differences)
    {
        var causes = differences.GroupBy(d => d.Cause).OrderBy(cause => cause.Count()).ToList();
        foreach (var cause in causes) Console.WriteLine($"== {cause.Key}\n{string.Join('\n', cause)}\n");
        foreach (var cause in causes) Console.WriteLine($"{cause.Count(),6}  {cause.Key}");
        var (all, same) = (recording.Exchanges.Count, recording.Exchanges.Count - differences.Count);
        Console.WriteLine(
            $"{same} of {all} answers ({100.0 * same / all:F1}%) are identical to those of kube-apiserver {recording.Version}");
    }
}
