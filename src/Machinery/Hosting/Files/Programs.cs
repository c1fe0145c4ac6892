using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text;

namespace MiniKube.Machinery.Hosting.Files;

/// <summary>What a program has printed, and how it has ended.</summary>
public sealed record ProgramResult(int ExitCode, string Output, string Error);

/// <summary>Runs programs. <see cref="Process.Start(ProcessStartInfo)"/> looks for a bare name in the current folder before the
/// <c>PATH</c>, so it would run a file that another user has put there.</summary>
public static partial class Programs
{
    private const int NoSuchFile = 2;
    private const int MayExecute = 1;

    private static readonly TimeSpan KillWait = TimeSpan.FromSeconds(2);

    /// <summary>Runs a program to its end. If the call is cancelled, the program is killed with its children.</summary>
    /// <param name="input">Written to its standard input, which is then closed.</param>
    /// <exception cref="Win32Exception">The program was not found, or could not be started.</exception>
    public static Task<ProgramResult> RunAsync(ProcessStartInfo start, string? input, CancellationToken cancellationToken) =>
        RunAsync(start, async process =>
        {
            var texts = process.ReadAllTextAsync(cancellationToken);
            await WriteAsync(process.StandardInput, input, cancellationToken).ConfigureAwait(false);
            return await texts.ConfigureAwait(false);
        }, cancellationToken);

    /// <summary>The same without input, for a program whose output is needed while it runs. The result has no output.</summary>
    /// <param name="started">Gets the id of the process.</param>
    /// <param name="readLine">Gets each line of standard output. If it throws, the program is killed.</param>
    /// <exception cref="Win32Exception">The program was not found, or could not be started.</exception>
    public static Task<ProgramResult> FollowAsync(ProcessStartInfo start, Action<int>? started, Action<string> readLine,
        CancellationToken cancellationToken) => RunAsync(start, async process =>
        {
            process.StandardInput.Close();
            started?.Invoke(process.Id);
            var error = new StringBuilder();
            await foreach (var line in process.ReadAllLinesAsync(cancellationToken).ConfigureAwait(false))
            {
                if (line.StandardError)
                    error.AppendLine(line.Content);
                else
                    readLine(line.Content);
            }

            return ("", error.ToString());
        }, cancellationToken);

    /// <summary>Runs a program to its end, for a caller that cannot wait asynchronously.</summary>
    /// <exception cref="Win32Exception">The program was not found, or could not be started.</exception>
    /// <exception cref="TimeoutException">It has not ended in time, and was killed.</exception>
    public static ProgramResult Run(ProcessStartInfo start, TimeSpan? timeout)
    {
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        var result = Process.RunAndCaptureText(Locate(start), timeout);
        return result.ExitStatus.Canceled
            ? throw new TimeoutException($"{start.FileName} has not ended in time")
            : new ProgramResult(result.ExitStatus.ExitCode, result.StandardOutput, result.StandardError);
    }

    /// <summary>Starts a program that gets the terminal, or that the caller talks to.</summary>
    /// <exception cref="Win32Exception">The program was not found, or could not be started.</exception>
    public static Process Start(ProcessStartInfo start) => Process.Start(Locate(start))!;

    /// <summary>The location of a program on the <c>PATH</c> of this process; null if it is not there.</summary>
    public static string? Find(string name) => Find(name, Environment.GetEnvironmentVariable("PATH") ?? "");

    /// <param name="path">Folders separated by colons. Relative ones are ignored.</param>
    internal static string? Find(string name, string path) => path.Split(':')
        .Where(folder => folder.StartsWith('/'))
        .Select(folder => Path.Combine(folder, name))
        .FirstOrDefault(file => File.Exists(file) && Access(file, MayExecute) == 0);

    /// <summary>Replaces a file name without a slash by its location on the <c>PATH</c> of this process.</summary>
    private static ProcessStartInfo Locate(ProcessStartInfo start)
    {
        if (!start.FileName.Contains('/'))
        {
            start.FileName = Find(start.FileName)
                ?? throw new Win32Exception(NoSuchFile, $"\"{start.FileName}\": executable file not found in $PATH");
        }

        return start;
    }

    private static async Task<ProgramResult> RunAsync(ProcessStartInfo start, Func<Process, Task<(string Output, string Error)>> exchange,
        CancellationToken cancellationToken)
    {
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        start.RedirectStandardError = true;
        using var process = Start(start);
        try
        {
            var (output, error) = await exchange(process).ConfigureAwait(false);
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
            return new ProgramResult(process.ExitCode, output, error);
        }
        catch (Exception)
        {
            // The caller may delete the program's files next. A program that hangs in the kernel is not waited for.
            process.Kill(entireProcessTree: true);
            await process.WaitForExitAsync(CancellationToken.None).WaitAsync(KillWait, CancellationToken.None)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    private static async Task WriteAsync(StreamWriter standardInput, string? input, CancellationToken cancellationToken)
    {
        try
        {
            await standardInput.WriteAsync(input.AsMemory(), cancellationToken).ConfigureAwait(false);
            standardInput.Close();
        }
        catch (IOException)
        {
            // The program has ended without reading all of it. Its exit code tells whether that is a failure.
        }
    }

    [LibraryImport("libc", EntryPoint = "access", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Access(string path, int mode);
}
