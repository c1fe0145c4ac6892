using System.Text.RegularExpressions;

namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>The clients of <c>Machines/load</c>, outside of a lab: they write through API servers and request a page.</summary>
public sealed partial class LabLoad(Lab lab, IReadOnlyList<string> servers)
{
    private const int Enough = 10;

    public async Task StartAsync(string url) => (await lab.OutsideAsync(
        $"{LocalClusterFixture.Root}/tests/EndToEnd/Machines/load {url} {string.Join(' ', servers.Select(Lab.AddressOf))}")).MustSucceed();

    /// <summary>Waits for further acknowledged writes through each of these machines, and for a run of requests without a failure.
    /// </summary>
    public Task MustGoOnAsync(params string[] machines)
    {
        var writes = machines.Select(m => WritesOf(m).Count).ToList();
        var requests = Statuses().Length;
        return Shell.UntilAsync($"writes through {string.Join(", ", machines)}, and served requests", () =>
        {
            var added = machines.Select((m, i) => WritesOf(m).Count - writes[i]).ToList();
            var statuses = Statuses()[requests..];
            return Task.FromResult((added.All(n => n >= Enough) && statuses.TakeLast(Enough).Count(s => s == "200") == Enough,
                $"writes: {string.Join(' ', added)}\nrequests: {string.Join(' ', statuses)}"));
        }, Shell.BuildTimeout);
    }

    /// <returns>The names of all ConfigMaps whose creation was acknowledged.</returns>
    public async Task<IReadOnlyList<string>> StopAsync()
    {
        (await lab.OutsideAsync("xargs kill <load.pids")).MustSucceed();
        return [.. servers.SelectMany(WritesOf)];
    }

    private string[] Statuses() => File.ReadAllLines($"{lab.Home}/requests");

    private List<string> WritesOf(string machine) =>
        [.. Name().Matches(File.ReadAllText($"{lab.Home}/writes-{Lab.AddressOf(machine)}")).Select(m => m.Value)];

    [GeneratedRegex("load-[a-z0-9]{5}")]
    private static partial Regex Name();
}
