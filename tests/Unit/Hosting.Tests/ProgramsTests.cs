using System.ComponentModel;
using System.Diagnostics;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Hosting.Tests;

public sealed class ProgramsTests : IDisposable
{
    private readonly string _name = $"program-{Guid.NewGuid():N}";

    public ProgramsTests() => File.CreateSymbolicLink(_name, "/bin/true");

    public void Dispose() => File.Delete(_name);

    [Fact]
    public void A_bare_name_is_not_looked_up_in_the_current_folder() =>
        Assert.Throws<Win32Exception>(() => Programs.Start(new ProcessStartInfo(_name)));

    [Fact]
    public async Task A_program_gets_its_input_while_both_outputs_are_read()
    {
        var input = new string('x', 1 << 20);

        var result = await Programs.RunAsync(new ProcessStartInfo("sh", ["-c", "cat; echo done >&2; exit 3"]), input, default);

        Assert.Equal(new ProgramResult(3, input, "done\n"), result);
    }

    [Fact]
    public async Task A_cancelled_program_is_killed()
    {
        using var cancellation = new CancellationTokenSource();
        var id = 0;
        var start = new ProcessStartInfo("sh", ["-c", "echo started; exec sleep 600"]);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Programs.FollowAsync(start, started => id = started, _ => cancellation.Cancel(), cancellation.Token));

        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (Directory.Exists($"/proc/{id}")) await Task.Delay(10, patience.Token);
    }

    [Fact]
    public async Task A_program_is_started_by_its_path_or_from_the_PATH()
    {
        foreach (var program in (string[])["./" + _name, Path.GetFullPath(_name), "true"])
        {
            using var process = Programs.Start(new ProcessStartInfo(program));
            await process.WaitForExitAsync();
            Assert.Equal(0, process.ExitCode);
        }
    }

    [Fact]
    public void Relative_folders_are_ignored() =>
        Assert.Equal(Path.GetFullPath(_name), Programs.Find(_name, $":.:/nowhere:{Environment.CurrentDirectory}"));

    [Theory]
    [InlineData("passwd", "/etc")]
    [InlineData("etc", "/")]
    public void Only_executable_files_are_found(string name, string path) => Assert.Null(Programs.Find(name, path));
}
