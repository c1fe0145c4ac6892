using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.Integration.Tests.ApiServer;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Hosting.Tls;
using MiniKube.Store.Tests;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>Gives lines to kubectl and to mk, and compares what they do.</summary>
internal sealed partial class Comparison(Client kubectl, Client mk, int minor, int[] timeouts)
{
    /// <summary>The minor version of the kubectl that mk follows.</summary>
    private const int Followed = 36;

    /// <summary>How often kubectl is asked again for a description, because it prints the keys of a Go map in a random order.</summary>
    private const int MaxDescriptions = 30;

    private readonly List<KnownDifference> _known = KnownDifference.Read(minor);

    /// <summary>The lines that the variables of the README choose.</summary>
    public static IEnumerable<Line> Generate()
    {
        var grammar = new Grammar(Number("MK_COMPARE_SEED") ?? 1, Variable("MK_COMPARE_VERBS")?.Split(',') ?? []);
        while (true) yield return grammar.Next();
    }

    public static int? Number(string name) => Variable(name) is { } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;

    /// <param name="timeouts">In seconds. A line whose difference may come from a slow machine is repeated with the next one.</param>
    public static async Task<Report> RunAsync(IEnumerable<Line> lines, int count, int[] timeouts)
    {
        using var keys = new TemporaryFolder();
        PemFiles.WriteRsaKeyPair(keys["sa.key"], keys["sa.pub"]);
        await using LocalStore store = await LocalStore.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartInProcessAsync(store.Address, options => options with
        {
            Authentication = options.Authentication with
            {
                ServiceAccountIssuers = ["https://kubernetes.default.svc"],
                ServiceAccountKeyFiles = [keys["sa.pub"]],
                ServiceAccountSigningKeyFile = keys["sa.key"],
            },
        });
        var fixtures = new Fixtures(server);
        await fixtures.CreateAsync();
        await using var kubectl = new KubectlClient(server.Http, Variable("MK_COMPARE_KUBECTL") ?? "kubectl");
        await using var mk = new MkClient(server.Http);
        await Task.WhenAll(kubectl.StartAsync(fixtures), mk.StartAsync(fixtures));

        int minor = await WarmUpAsync(kubectl, mk);
        var comparison = new Comparison(kubectl, mk, minor, timeouts);
        List<Verdict> verdicts = [];
        foreach (Line line in lines.TakeWhile(_ => verdicts.Count < count))
        {
            if (await comparison.JudgeAsync(line) is { } verdict) verdicts.Add(verdict);
        }

        await fixtures.RequireUnchangedAsync();
        return new Report(minor, verdicts);
    }

    /// <returns>The minor version of kubectl.</returns>
    private static async Task<int> WarmUpAsync(Client kubectl, Client mk)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(10));
        Outcome[] first = await Task.WhenAll(new[] { kubectl, mk }.Select(c => c.RunAsync(new Line("get widgets"), patience.Token)));
        Assert.All(first, outcome => Assert.True(outcome.ExitCode == 0, outcome.ToString()));
        Outcome version = await kubectl.RunAsync(new Line("version --client"), patience.Token);
        return int.Parse(MinorVersion().Match(version.Output).Groups[1].Value, CultureInfo.InvariantCulture);
    }

    /// <returns>Null if this kubectl is too old for a flag of the line.</returns>
    private async Task<Verdict?> JudgeAsync(Line line)
    {
        for (var attempt = 0; ; attempt++)
        {
            long start = Stopwatch.GetTimestamp();
            var (theirs, ours) = await RunBothAsync(line, timeouts[attempt]);
            if (ours.IsHandedOver) return new Verdict(line, theirs, ours, Kind: null, IsKnown: false);
            if (minor < Followed && UnknownFlag().IsMatch(theirs.Error)) return null;

            (theirs, ours) = (theirs.Normalize(line), ours.Normalize(line));
            if (line.Verb == "describe") theirs = await RepeatUntilEqualAsync(line, theirs, ours, timeouts[attempt]);
            string[] different = [.. Outcome.Kinds.Where(kind => theirs[kind] != ours[kind])];
            string? kind = different.FirstOrDefault(kind => !KnownDifference.Explain(_known, kind, line, theirs, ours));
            int shortestLimit = line.Text.Contains("--timeout", StringComparison.Ordinal) ? timeouts[attempt] : 5;
            // A request of a kubectl that was killed in the line before can arrive late, so each difference is confirmed once.
            bool isConfirmed = attempt > 0 && Stopwatch.GetElapsedTime(start).TotalSeconds < shortestLimit;
            if (kind is null || attempt == timeouts.Length - 1 || isConfirmed)
                return new Verdict(line, theirs, ours, kind, IsKnown: kind is null && different.Length > 0);
        }
    }

    /// <summary>The output of mk must be one that kubectl gives too, in the same order.</summary>
    /// <returns>The last outcome of kubectl.</returns>
    private async Task<Outcome> RepeatUntilEqualAsync(Line line, Outcome theirs, Outcome ours, int timeout)
    {
        for (var run = 0; run < MaxDescriptions && !KnownDifference.Explain(_known, "output", line, theirs, ours); run++)
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(15 + (5 * timeout)));
            theirs = (await kubectl.RunAsync(line, limit.Token)).Normalize(line);
        }

        return theirs;
    }

    private async Task<(Outcome Kubectl, Outcome Mk)> RunBothAsync(Line line, int timeout)
    {
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(15 + (5 * timeout)));
        Task<Outcome> theirs = kubectl.RunAsync(line.WithTimeout(timeout), limit.Token);
        Outcome ours = await mk.RunAsync(line.WithTimeout(timeout), limit.Token);
        if (ours.IsHandedOver) await limit.CancelAsync();
        return (await theirs, ours);
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name) is { Length: > 0 } value ? value : null;

    [GeneratedRegex("unknown (flag: --|shorthand flag: '[a-zA-Z])")]
    private static partial Regex UnknownFlag();

    [GeneratedRegex(@"v1\.(\d+)\.")]
    private static partial Regex MinorVersion();
}
