namespace MiniKube.Integration.Tests.CommandLines;

public sealed class SameAsKubectlTests(ITestOutputHelper log)
{
    [Fact]
    public async Task Generated_command_lines_have_the_same_effect_with_mk_as_with_kubectl()
    {
        Report report =
            await Comparison.RunAsync(Comparison.Generate(), Comparison.Number("MK_COMPARE_LINES") ?? 300, timeouts: [1, 10, 100]);

        log.WriteLine(report.Summary);
        Assert.True(report.Different.Count == 0, $"{report.Compact()}\nTo repeat a line: ./mk compare kubectl -- LINE");
        if (Environment.GetEnvironmentVariable("MK_COMPARE_VERBS") is null)
            Assert.True(report.Writing >= report.Verdicts.Count / 3, $"too few lines write: {report.Summary}");
    }
}
