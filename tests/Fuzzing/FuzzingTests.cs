using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Fuzzing.Tests.Surfaces;

namespace MiniKube.Fuzzing.Tests;

/// <summary>Every surface, its known inputs and a small number of new ones. <c>./mk fuzz SURFACE</c> does the same for longer.</summary>
public sealed class FuzzingTests
{
    /// <summary>An input depends on the answers to earlier ones, so the rest cannot skip the first inputs. It takes another seed.</summary>
    private static readonly int Seed = Budget.Of(quick: 1, rest: 2);

    private static readonly int Inputs = Budget.Seeds(quick: 100, total: 20_000).Count;
    private static readonly TimeSpan Time = TimeSpan.FromSeconds(1);

    public static TheoryData<string> Surfaces => [.. SurfaceTable.All.Keys];

    [Theory]
    [Trait("Budget", "Seeds")]
    [MemberData(nameof(Surfaces))]
    public async Task Whatever_comes_is_answered(string surface)
    {
        var report = await new FuzzProcess(surface).RunAsync(Seed, Inputs, Time);
        Assert.True(report.Findings.Count == 0,
            string.Join("\n\n", report.Findings.Select(f => $"{f.Problem}\nadd to tests/Fuzzing/Surfaces/{surface}.txt:\n{f.Row}")));
        Assert.True(report.Answers.Count > 1, "only one kind of answer: the inputs get nowhere");
    }

    [Theory]
    [InlineData("a\\n\\\\b", "a\n\\b")]
    [InlineData("\\*40(5b)x\\xff", null)]
    public void Inputs_survive_their_text(string text, string? expected)
    {
        var input = InputText.Read(text);
        Assert.Equal(text, InputText.Write(input));
        if (expected is not null) Assert.Equal(expected, System.Text.Encoding.UTF8.GetString(input));
    }
}
