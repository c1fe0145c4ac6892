namespace MiniKube.Integration.Tests.Answers;

public sealed class SameAnswersTests
{
    /// <summary>The share that has been reached. The goal is 90.</summary>
    private const int LeastPercent = 85;

    [Fact]
    public async Task AnswersThatWereThoseOfKubernetesStaySo()
    {
        var recording = Recording.Read();

        List<Difference> differences = await recording.ReplayAsync();

        HashSet<string> known = [.. await File.ReadAllLinesAsync(Difference.KnownFile)];
        Difference[] regressions = [.. differences.Where(d => !known.Contains(d.Request))];
        Assert.True(regressions.Length == 0,
            $"{regressions.Length} answers are no longer identical:\n{string.Join('\n', regressions.Take(20))}");
        Assert.InRange(100 - (100.0 * differences.Count / recording.Exchanges.Count), LeastPercent, 100);
    }
}
