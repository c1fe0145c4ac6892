using System.Diagnostics;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

public sealed class TetherTests
{
    [Fact]
    public async Task A_program_ends_although_its_parent_died_before_it_told_the_watchdog()
    {
        var mark = Guid.NewGuid().ToString("N");
        using var program = await StartAsync(mark);
        using var other = await StartAsync(mark + "0");

        using var watchdog = Process.Start(
            new ProcessStartInfo("/bin/sh", ["-c", Tether.Watchdog, "mk-tether", "", mark]) { RedirectStandardInput = true })!;
        watchdog.StandardInput.Close();
        await watchdog.WaitForExitAsync();

        Assert.Equal(128 + 9, await EndAsync(program));
        Assert.Equal(0, await EndAsync(other));
    }

    private static async Task<Process> StartAsync(string mark)
    {
        var process = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", "echo; read -r line; exit 0"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            Environment = { [Tether.Mark] = mark },
        })!;
        await process.StandardOutput.ReadLineAsync();
        return process;
    }

    private static async Task<int> EndAsync(Process process)
    {
        process.StandardInput.BaseStream.Dispose();
        await process.WaitForExitAsync();
        return process.ExitCode;
    }
}
