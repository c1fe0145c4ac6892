using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Tracing;
using MiniKube.Machinery.Portability;
using MiniKube.Machinery.Tracing;

namespace MiniKube.Hosting.Tests.Tracing;

public sealed class TraceFileTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("mk-trace-");

    private string FilePath => Path.Combine(_folder.FullName, "steps.jsonl");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public void Memory_and_disk_are_bounded_and_the_latest_steps_stay()
    {
        var file = new TraceFile(FilePath, NullLogger.Instance);
        var added = 0;
        for (var round = 1; round <= 3; round++)
        {
            while (file.TryAdd(Step($"{added}") with { Text = new string('x', 1000) })) added++;
            Assert.Equal(round * TraceFile.MaxWaiting, added);
            file.Flush();
        }

        var names = TraceFile.Read(FilePath).Select(step => step.Name).ToList();
        Assert.InRange(_folder.GetFiles().Sum(f => f.Length), TraceFile.MaxBytes, (2 * TraceFile.MaxBytes) + 2000);
        Assert.Equal(["gap", .. Enumerable.Range(0, added).TakeLast(names.Count - 1).Select(n => $"{n}")], names);
    }

    [Theory]
    [InlineData("""{"name":"half a li""")]
    [InlineData("{}")]
    [InlineData("""{"name":"","kind":"Action","text":"","source":"","start":"2027-01-01T00:00:00Z","duration":"9999999.00:00:00"}""")]
    [InlineData("""{"name":null,"kind":"Action","text":"","source":"","start":"2027-01-01T00:00:00Z"}""")]
    [InlineData("""{"name":"","kind":"Action","text":"","source":"","start":"2027-01-01T00:00:00Z","causes":[null]}""")]
    public void A_damaged_line_costs_no_other_step(string line)
    {
        File.WriteAllText(FilePath, line);
        Write(Step("next"));
        Assert.Equal("next", Assert.Single(TraceFile.Read(FilePath)).Name);
    }

    [Fact]
    public void A_text_that_was_cut_within_a_character_is_written()
    {
        Write(Step("cut") with { Text = "😀"[..1] });
        Assert.Equal("cut", Assert.Single(TraceFile.Read(FilePath)).Name);
    }

    [Fact]
    public void Recording_continues_after_the_file_could_not_be_written()
    {
        var file = new TraceFile(FilePath, NullLogger.Instance);
        Directory.CreateDirectory(FilePath);
        Write(Step("lost"), file);
        Directory.Delete(FilePath);
        Write(Step("kept"), file);

        Assert.Equal(["kept", "gap"], TraceFile.Read(FilePath).Select(step => step.Name));
    }

    [Fact]
    public void In_a_folder_that_others_can_enter_the_file_is_private()
    {
        FileModes.Set(_folder.FullName, FileModes.PrivateFolder | UnixFileMode.OtherExecute);
        Write(Step("start"));
        Assert.Equal(FileModes.PrivateFile, new FileInfo(FilePath).UnixFileMode);
    }

    private static StepRecord Step(string name) => new(name, StepKind.Action, "", "", DateTimeOffset.UnixEpoch);

    private void Write(StepRecord step, TraceFile? file = null)
    {
        file ??= new TraceFile(FilePath, NullLogger.Instance);
        Assert.True(file.TryAdd(step));
        file.Flush();
    }
}
