using System.Diagnostics;
using MiniKube.Testing.Runs;

namespace MiniKube.Testing.Tests.Exploring;

public sealed class ProcessActivityTests
{
    /// <summary>The shell itself only waits. Its child computes until the input is closed, and then it sleeps.</summary>
    [Fact]
    public async Task A_program_is_computing_while_its_child_is()
    {
        const string Script = "(while :; do :; done) & echo; read -r _; kill $!; exec sleep 600";
        using var shell = Process.Start(new ProcessStartInfo("sh", ["-c", Script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        try
        {
            await shell.StandardOutput.ReadLineAsync();
            Assert.True(await ProcessActivity.IsComputingAsync(shell.Id, CancellationToken.None));

            shell.StandardInput.Close();
            using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(5));
            while (await ProcessActivity.IsComputingAsync(shell.Id, limit.Token)) limit.Token.ThrowIfCancellationRequested();
            Assert.False(shell.HasExited);
        }
        finally
        {
            shell.Kill(entireProcessTree: true);
        }
    }
}
