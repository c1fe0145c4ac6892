using System.Globalization;
using MiniKube.Twins.Tests.Common;
using MiniKube.Twins.Tests.Scheduler.Original;

namespace MiniKube.Twins.Tests.Dns;

internal static class CompareDnsCommand
{
    private const string Usage = """
        Usage: ./mk compare dns [--peer PATH]
        Compares our DNS server with the recorded responses of CoreDNS, and prints the differences and the rate of agreement.

          --peer PATH   record first, from this coredns; this replaces the committed recording
        """;

    public static async Task<int> RunAsync(string[] args)
    {
        if (args is not ([] or ["--peer", _]))
        {
            Console.WriteLine(Usage);
            return args is ["--help" or "-h"] ? 0 : 2;
        }

        if (args is [_, var peer]) await RecordAsync(peer);
        var all = await DnsReplay.CompareAsync(TwinFiles.Read<DnsRecording>(DnsRecording.Path));
        foreach (var difference in all.Where(comparison => !comparison.IsAccepted)) Console.WriteLine(difference);
        Console.WriteLine($"{all.Count} questions with {DnsInputs.Corefiles.Count} Corefiles");
        foreach (var (cause, count) in all.CountBy(comparison => comparison.Cause ?? "equal").OrderByDescending(cause => cause.Value))
            Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{count,7} {100.0 * count / all.Count,6:F2}%  {cause}"));
        return all.TrueForAll(comparison => comparison.IsAccepted) ? 0 : 1;
    }

    private static async Task RecordAsync(string peer)
    {
        CommandInputs.RequirePeer(peer);
        await using var api = ApiProcesses.Start();
        await api.PrepareAsync();
        foreach (var item in DnsInputs.Objects) await api.CreateAsync(item);
        List<Response[]> responses = [];
        foreach (var corefile in DnsInputs.Corefiles) responses.Add(await CoreDns.AskAsync(Path.GetFullPath(peer), api, corefile));
        TwinFiles.Write(DnsRecording.Path, new DnsRecording(DnsRecording.DigestOfInputs, [.. responses]));
    }
}
