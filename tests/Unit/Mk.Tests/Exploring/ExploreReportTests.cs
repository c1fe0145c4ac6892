using System.Xml.Linq;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Exploring;
using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Testing;
using MiniKube.Testing.Evidence;
using MiniKube.Testing.Findings;
using MiniKube.Testing.Reporting;

namespace MiniKube.Mk.Tests.Exploring;

public sealed class ExploreReportTests : IDisposable
{
    private const string Awkward = "<script>\"]]>&\0\e[31m\e]0;title\a\uffff\ud800";

    private readonly Workspace _files = new();

    public void Dispose() => _files.Dispose();

    [Fact]
    public void JUnit_is_valid_with_any_text_and_skips_what_did_not_fire()
    {
        var suite = XDocument.Parse(JUnitReport.Text(Found())).Root!.Element("testsuite")!;

        Assert.Equal((3, 1, 1), ((int)suite.Attribute("tests")!, (int)suite.Attribute("failures")!, (int)suite.Attribute("skipped")!));
        Assert.Equal(["failure", null, "skipped"], suite.Elements("testcase").Select(c => c.Elements().SingleOrDefault()?.Name.LocalName));
        Assert.Contains("<script>\"]]>&\\x00", suite.Descendants("failure").Single().Value, StringComparison.Ordinal);
    }

    [Fact]
    public void A_search_that_cannot_begin_is_an_error_with_the_log()
    {
        var report = Found() with { Result = new(), Error = Awkward, FailedRun = new([], ["panic: no config"]) };

        Assert.Equal((1, 2, 0), (Found().ExitCode, report.ExitCode, (report with { Error = null }).ExitCode));
        Assert.Single(XDocument.Parse(JUnitReport.Text(report)).Descendants("error"));
        Assert.Contains("panic: no config", new SearchPage(report).Text(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_search_that_did_not_finish_keeps_its_runs_and_suspects()
    {
        var suspect = Found().Result.Findings[0];
        FaultResult[] results =
            [new("a", Verdict.Suspect, default, suspect), new("b", Verdict.Passed, default), new("c", Verdict.NotRun, default)];
        var report = Found() with { Error = "stop", Result = new() { Suspects = [suspect], Results = results, Faults = ["a", "b"] } };

        var cases = XDocument.Parse(JUnitReport.Text(report)).Descendants("testcase");

        Assert.Equal(["error", "skipped", null, "skipped"], cases.Select(test => test.Elements().SingleOrDefault()?.Name.LocalName));
        Assert.Contains("<small>Suspect 1</small>", new SearchPage(report).Text(), StringComparison.Ordinal);
        Assert.StartsWith("The search did not finish. It has 1 suspect in 2 runs", report.Result.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void Text_stays_text() =>
        Assert.All([new SearchPage(Found()).Text(), JUnitReport.Text(Found())], text =>
        {
            Assert.Contains("&lt;script&gt;", text, StringComparison.Ordinal);
            Assert.DoesNotMatch(@"<script|[\x00\e\ud800]", text);
        });

    /// <summary>A write is <c>NAME=VALUE</c>. The fault refuses the one with <c>!</c>, and the finding is about <c>c</c>.</summary>
    [Theory]
    [InlineData("a=1 b=1 c=1", "b=1 c=1 a=1", null, null)]
    [InlineData("a=1 b=1", "a=1! a=1 b=1", null, null)]
    [InlineData("random=1", "random=2", null, null)]
    [InlineData("a=1 b=1 c=1", "b=1 a=1 c=1!", 2, 2)]
    [InlineData("a=1 a=2 c=1", "a=2 c=2", 2, 1)]
    [InlineData("a=1 a=2 b=1 d=1", "a=2 b=1! b=1", 3, null)]
    [InlineData("c=1 a=1", "c=1 a=1 c=1", null, 2)]
    [InlineData("pod=1 c=1 pod=2", "pod=3", 1, null)]
    public void Runs_part_at_the_write_that_matters(string good, string bad, int? inGood, int? inBad)
    {
        var runs = RunComparison.Of(RunOf(good), RunOf(bad), "widgets default/c: status.c is missing", ["widgets x: status.random"]);

        Assert.Equal((inGood, inBad), (runs.Parting?.Good?.Index, runs.Parting?.Bad?.Index));
        Assert.Equal(Enumerable.Range(0, good.Split(' ').Length), runs.Rows.Select(row => row.Good?.Index).OfType<int>());
        Assert.Equal(Enumerable.Range(0, bad.Split(' ').Length), runs.Rows.Select(row => row.Bad?.Index).OfType<int>());
    }

    [Fact]
    public void Only_earlier_reports_are_deleted()
    {
        var folder = new ReportFolder(_files.Root);
        foreach (var at in new[] { folder, new(folder.OfRepeats) }) at.Write(Found());
        var mine = _files.Write("junit.xml", "<testsuites/>");

        Assert.Contains("junit.xml is not a report", Assert.Throws<CommandException>(folder.Prepare).Message, StringComparison.Ordinal);

        Assert.Equal([mine], Directory.GetFiles(_files.Root, "*", SearchOption.AllDirectories));
        Assert.Equal("<testsuites/>", File.ReadAllText(mine));
    }

    [Fact]
    public void The_folder_is_tried_without_a_trace()
    {
        new ReportFolder(_files.At("a/b/")).Prepare();

        Assert.Empty(Directory.GetFileSystemEntries(_files.Root));
        Assert.Throws<CommandException>(new ReportFolder(_files.Write("file") + "/below").Prepare);
    }

    [Fact]
    public void A_log_gets_one_plain_line_for_each_run()
    {
        using var log = new StringWriter();
        using (var printer = new ProgressPrinter(log, isTerminal: false, TimeProvider.System))
        {
            printer.Show(new(SearchPhase.Searching, 0, 2));
            printer.Show(new(SearchPhase.Searching, 1, 2, "a\n\e", Verdict.Passed));
            printer.Show(new(SearchPhase.Searching, 2, 2, "b", Verdict.Failed));
        }

        Assert.Equal("Trying 2 faults\n  [1/2] a\\n^[: passed\n  [2/2] b: suspect\n", log.ToString());
    }

    private static RunRecord RunOf(string writes) => new([.. writes.Split(' ').Select(write =>
    {
        var (name, value, isHit) = (write.Split('=')[0], write.Split('=')[1], write.EndsWith('!'));
        var text = $"update widgets/status default/{name}";
        return new RecordedWrite(name == "pod" ? Author.Kubernetes : Author.Operator, "user", TimeSpan.Zero, text, $"{text} {isHit}")
        {
            Changes = isHit ? [] : [new($"status.{name}", After: value)],
            Refusal = isHit ? "503" : null,
            IsHit = isHit,
        };
    })], []);

    private static SearchReport Found()
    {
        var write = new RecordedWrite(Author.Operator, Awkward, default, Awkward, Awkward) { Changes = [new(Awkward, Awkward, Awkward)] };
        var finding = new Finding(FindingKind.DifferentState, Awkward, ["<script>", Awkward], [Awkward], [Awkward])
        {
            BadRun = new([write, write with { Author = Author.Kubernetes, Refusal = Awkward }], [Awkward]),
        };
        FaultResult failed = new(Awkward, Verdict.Failed, default, finding);
        return new(Awkward, DateTimeOffset.UnixEpoch)
        {
            Notices = [Awkward],
            Result = new()
            {
                Findings = [finding],
                Results = [failed, new("b", Verdict.Passed, default), new("c", Verdict.NotFired, default)],
                Noise = [Awkward],
                Steps = [new(Awkward, [write])],
                UnusedPermissions = [Awkward],
            },
        };
    }
}
