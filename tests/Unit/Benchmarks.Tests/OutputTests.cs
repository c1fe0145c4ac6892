using MiniKube.Benchmarks.Scale.Results;

namespace MiniKube.Benchmarks.Tests;

public sealed class OutputTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Checking_a_path_changes_no_file()
    {
        var old = Path.Combine(_folder, "old");
        File.WriteAllText(old, "kept");

        WritablePath.RequireFile("ratios", old);
        WritablePath.RequireFile("ratios", Path.Combine(_folder, "new"));
        WritablePath.RequireFolder("output", _folder);

        Assert.Equal("kept", File.ReadAllText(Assert.Single(Directory.GetFiles(_folder))));
        Assert.Throws<OptionException>(() => WritablePath.RequireFile("ratios", _folder));
        Assert.Throws<OptionException>(() => WritablePath.RequireFile("ratios", Path.Combine(_folder, "missing", "new")));
        Assert.Throws<OptionException>(() => WritablePath.RequireFolder("output", Path.Combine(old, "below")));
    }

    [Theory]
    [InlineData("ours.json")]
    [InlineData("originals.json")]
    [InlineData("scale.html")]
    [InlineData("logs-originals")]
    public void The_scale_test_takes_its_own_files_and_refuses_others_by_name(string name)
    {
        var output = new OutputFolder(_folder);
        output.Save("ours", new RunResult("A", []));
        output.Prepare(["ours"]);
        File.WriteAllText(Path.Combine(_folder, name), "{}");

        var message = Assert.Throws<OptionException>(() => output.Prepare(["originals"])).Message;

        Assert.StartsWith($"--output: \"{Path.Combine(_folder, name)}\"", message, StringComparison.Ordinal);
    }
}
