using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;
using System.Text.Json;
using Microsoft.Win32.SafeHandles;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Printing;

namespace MiniKube.Integration.Tests.CommandLines;

/// <summary>
/// Runs all lines in one child process, because starting mk costs far more than a line does. The test's own process will not do: it shares
/// its standard streams, variables and working directory with other tests.
/// </summary>
internal sealed class MkClient(HttpClient server) : Client(server)
{
    /// <summary>The argument that makes this program the child process.</summary>
    public const string Argument = "--serve-mk";

    private Process? _process;

    /// <summary>The child process: reads the words of each line from file descriptor 3, and writes its exit code to 4.</summary>
    public static async Task<int> ServeAsync()
    {
        using var lines = new StreamReader(new FileStream(new SafeFileHandle(3, ownsHandle: true), FileAccess.Read));
        await using var codes = new StreamWriter(new FileStream(new SafeFileHandle(4, ownsHandle: true), FileAccess.Write));
        EscapingWriter.Install();
        while (await lines.ReadLineAsync() is { } line)
        {
            _ = Seek(descriptor: 0, offset: 0, whence: 0);
            Console.SetIn(new StreamReader(Console.OpenStandardInput()));
            await codes.WriteLineAsync($"{await RunMkAsync(JsonSerializer.Deserialize<string[]>(line)!)}");
            await codes.FlushAsync();
        }

        return 0;
    }

    public override async ValueTask DisposeAsync()
    {
        await StopAsync();
        await base.DisposeAsync();
    }

    protected override async Task<(int? Code, string Output, string Error)> ExecuteAsync(string[] words,
        CancellationToken cancellationToken)
    {
        foreach (string file in (string[])["output", "error"]) await File.WriteAllTextAsync(Home[file], "", CancellationToken.None);
        _process ??= Start("/bin/sh", ["-c", $"exec \"$0\" \"$1\" {Argument} 3<&0 4>&1 <stdin.yaml >>output 2>>error",
            Path.GetFullPath($"{RuntimeEnvironment.GetRuntimeDirectory()}/../../../dotnet"), typeof(MkClient).Assembly.Location]);
        string? code;
        await using (cancellationToken.Register(_process.Kill))
        {
            await _process.StandardInput.WriteLineAsync(JsonSerializer.Serialize(words));
            code = await _process.StandardOutput.ReadLineAsync(CancellationToken.None);
        }

        if (code is null || cancellationToken.IsCancellationRequested) await StopAsync();
        return (code is null ? null : int.Parse(code, CultureInfo.InvariantCulture),
            await File.ReadAllTextAsync(Home["output"], CancellationToken.None),
            await File.ReadAllTextAsync(Home["error"], CancellationToken.None));
    }

    private static async Task<int> RunMkAsync(string[] words)
    {
        try
        {
            return await CommandRunner.RunAsync(CommandTree.Build(TimeProvider.System, MkKinds.Table), words);
        }
        catch (Exception e)
        {
            await Console.Error.WriteLineAsync($"Unhandled exception. {e}");
            return 134;
        }
    }

    private async Task StopAsync()
    {
        using Process? process = _process;
        _process = null;
        process?.Kill();
        if (process is not null) await process.WaitForExitAsync();
    }

    [DllImport("libc", EntryPoint = "lseek")]
    private static extern long Seek(int descriptor, long offset, int whence);
}
