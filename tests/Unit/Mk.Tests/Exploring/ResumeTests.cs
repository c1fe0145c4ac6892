using MiniKube.Cli.Mk.Exploring;
using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Testing.Evidence;

namespace MiniKube.Mk.Tests.Exploring;

public sealed class ResumeTests : IDisposable
{
    private readonly Workspace _files = new();
    private readonly List<string> _notices = [];

    private string Path => _files.At("out/progress.jsonl");

    public void Dispose() => _files.Dispose();

    [Fact]
    public void Passed_runs_are_kept_with_their_warnings_even_after_half_a_line()
    {
        Open("same", resumes: false).Add(new("a", 1, [new("what", "detail", "key")], []));
        File.AppendAllText(Path, "\n{}\n{\"key\":\"b\",\"sec");
        Open("same", resumes: true).Add(RunOf("c"));

        var earlier = Open("same", resumes: true).Earlier;

        Assert.Equal(["a", "c"], earlier.Keys);
        Assert.Equal("detail", Assert.Single(earlier["a"].ToOutcome().Remarks).Detail);
        Assert.Empty(_notices);
    }

    [Fact]
    public void Nothing_is_resumed_without_the_flag_or_with_other_input()
    {
        Open("old", resumes: false).Add(RunOf("a"));

        Open("new", resumes: true).Add(RunOf("b"));

        Assert.Contains("have changed", Assert.Single(_notices), StringComparison.Ordinal);
        Assert.Equal(["b"], Open("new", resumes: true).Earlier.Keys);
        Assert.Empty(Open("new", resumes: false).Earlier);
        Assert.Empty(Open("new", resumes: true).Earlier);
    }

    [Theory]
    [InlineData("mine")]
    [InlineData("")]
    public void A_file_of_the_user_is_kept(string text)
    {
        _files.Write("out/progress.jsonl", text);

        Open("any", resumes: false).Add(RunOf("a"));

        Assert.Equal(text, File.ReadAllText(Path));
        Assert.Contains("not written by mk explore", Assert.Single(_notices), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_input_is_the_program_the_scripts_and_the_flags_but_not_the_choice_of_faults()
    {
        var (program, script) = (_files.Write("operator", "1", isExecutable: true), _files.Write("steps.sh", "1"));
        var first = await DigestAsync();

        Assert.Equal(first, await DigestAsync("--resume", "--only=x", "--shard=1/2", "--parallelism=1"));
        List<string> others = [first, await DigestAsync("--patience=20s")];
        foreach (var file in new[] { program, script, _files.At("operator.dll"), _files.At("library.dll") })
        {
            await File.WriteAllTextAsync(file, "2");
            others.Add(await DigestAsync());
        }

        Assert.Distinct(others);

        async Task<string> DigestAsync(params string[] flags) =>
            InputDigest.Of(await _files.ReadAsync(["--scenario-command", $"sh {script} --fast", .. flags, "--", program]));
    }

    private static PassedRun RunOf(string key) => new(key, 1, [], []);

    private ProgressFile Open(string digest, bool resumes) => ProgressFile.Open(Path, digest, resumes, _notices.Add);
}
