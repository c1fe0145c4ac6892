using DiffPlex;
using DiffPlex.Chunkers;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Protocol;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>A write in its run.</summary>
/// <param name="Effects">What it did, in a form that can be compared between runs. A refused write did nothing.</param>
internal sealed record ComparedWrite(RecordedWrite Write, int Index, IReadOnlyList<Effect> Effects)
{
    /// <summary>The effects that the other run does not have at any point, or not as often.</summary>
    public IReadOnlyList<Effect> Unmatched { get; init; } = [];
}

internal sealed record Effect(string Key, string Path = "", string? Value = null);

/// <summary>One side is null if the other run has no write to show beside it.</summary>
internal sealed record ComparedRow(ComparedWrite? Good, ComparedWrite? Bad)
{
    public bool IsOfKubernetes => (Good ?? Bad)!.Write.Author == Author.Kubernetes;
}

/// <summary>The writes of two runs side by side.</summary>
/// <param name="Parting">Null if the runs differ only in the order of their writes, and in refused ones.</param>
internal sealed record RunComparison(IReadOnlyList<ComparedRow> Rows, ComparedRow? Parting)
{
    /// <param name="problem">That of the finding. Timing alone changes some writes, so those that it is about are preferred.</param>
    /// <param name="noise">The fields whose values differ anyway. Each text ends with the path.</param>
    public static RunComparison Of(RunRecord goodRun, RunRecord badRun, string problem, IReadOnlyList<string> noise)
    {
        var (good, bad) = (Read(goodRun, noise), Read(badRun, noise));
        (good, bad) = (Match(good, bad), Match(bad, good));
        var rows = Align(good.FindAll(IsOfUser), bad.FindAll(IsOfUser),
            [write => string.Concat(write.Effects) + write.Write.Key, write => write.Write.Key, write => write.Write.Text]);
        var (hit, lines) = (rows.FindIndex(row => row.Bad?.Write.IsHit == true), problem.Split('\n'));
        var parting = rows.Index().Where(row => row.Item.Good?.Unmatched.Count > 0 || row.Item.Bad?.Unmatched.Count > 0)
            .OrderByDescending(row => Math.Max(Relevance(row.Item.Good, lines), Relevance(row.Item.Bad, lines)))
            .ThenBy(row => row.Index < hit).Select(row => row.Item).FirstOrDefault();
        return new([.. WithKubernetes(rows, good, bad)], parting);
    }

    private static bool IsOfUser(ComparedWrite write) => write.Write.Author != Author.Kubernetes;

    private static List<ComparedWrite> Read(RunRecord run, IReadOnlyList<string> noise) =>
    [
        .. run.Writes.Select((write, index) => new ComparedWrite(write, index, write switch
        {
            { Refusal: not null } or { Author: Author.Kubernetes } => [],
            { Changes: [] } => [new Effect(write.Key)],
            _ => [.. write.Changes.Select(change => new Effect(write.Key, change.Path, IsNoise(change, noise) ? "" : change.After))],
        })),
    ];

    private static bool IsNoise(FieldChange change, IReadOnlyList<string> noise) =>
        noise.Any(field => field.EndsWith(change.Path, StringComparison.Ordinal));

    private static List<ComparedWrite> Match(List<ComparedWrite> run, List<ComparedWrite> other)
    {
        var left = other.SelectMany(write => write.Effects).CountBy(effect => effect).ToDictionary();
        return run.ConvertAll(write => write with { Unmatched = [.. write.Effects.Where(effect => !TryTake(effect))] });

        bool TryTake(Effect effect) => left.ContainsKey(effect) && left[effect]-- > 0;
    }

    /// <summary>How closely a line of the problem names what the write alone did: its resource, its object, its field.</summary>
    private static int Relevance(ComparedWrite? write, string[] lines)
    {
        if (write is not { Unmatched.Count: > 0 } || write.Write.Text.Split(' ') is not [var verb, var resource, var name, ..]) return 0;
        return lines.Where(line => HasWord(line, resource.Split('/')[0])).Select(line => 1 + (HasWord(line, name) ? 1 : 0)
            + (verb is "create" or "delete" || write.Unmatched.Any(effect => Names(line, effect)) ? 1 : 0)).DefaultIfEmpty().Max();

        static bool HasWord(string line, string word) => line.Split(' ').Any(found => found.TrimEnd(':') == word);

        static bool Names(string line, Effect effect) => effect.Path.Length > 0 && line.Contains(effect.Path, StringComparison.Ordinal);
    }

    /// <summary>Pairs the writes that are equal by the first key, and those in the gaps by the next ones.</summary>
    private static List<ComparedRow> Align(List<ComparedWrite> good, List<ComparedWrite> bad, Func<ComparedWrite, string>[] keys)
    {
        if (keys is [] || good is [] || bad is []) return [.. Pair(good, []), .. Pair([], bad)];
        var (rows, nextGood, nextBad) = (new List<ComparedRow>(), 0, 0);
        foreach (var gap in Differ.Instance.CreateDiffs(Lines(good), Lines(bad), false, false, LineChunker.Instance).DiffBlocks)
        {
            rows.AddRange(Pair(good[nextGood..gap.DeleteStartA], bad[nextBad..gap.InsertStartB]));
            (nextGood, nextBad) = (gap.DeleteStartA + gap.DeleteCountA, gap.InsertStartB + gap.InsertCountB);
            rows.AddRange(Align(good[gap.DeleteStartA..nextGood], bad[gap.InsertStartB..nextBad], keys[1..]));
        }

        return [.. rows, .. Pair(good[nextGood..], bad[nextBad..])];

        string Lines(List<ComparedWrite> run) => string.Join('\n', run.Select(write => keys[0](write).ReplaceLineEndings(" ")));
    }

    /// <summary>Puts the writes of Kubernetes back between the others. Their order varies too much to align runs by them.</summary>
    private static IEnumerable<ComparedRow> WithKubernetes(List<ComparedRow> rows, List<ComparedWrite> good, List<ComparedWrite> bad) =>
        Pair(After(good, -1), After(bad, -1))
            .Concat(rows.SelectMany(row => Pair(After(good, row.Good?.Index), After(bad, row.Bad?.Index)).Prepend(row)));

    private static List<ComparedWrite> After(List<ComparedWrite> run, int? index) =>
        index is { } last ? [.. run.Skip(last + 1).TakeWhile(write => !IsOfUser(write))] : [];

    private static IEnumerable<ComparedRow> Pair(List<ComparedWrite> good, List<ComparedWrite> bad) => Enumerable
        .Range(0, Math.Max(good.Count, bad.Count)).Select(i => new ComparedRow(good.ElementAtOrDefault(i), bad.ElementAtOrDefault(i)));
}
