using System.ComponentModel;
using System.Diagnostics;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.ControlPlane.Store.Backups;

/// <summary>Runs the restore drill in a separate process with low priority, so that it does not affect the running store.</summary>
internal sealed class DrillProcess(string program, string folder, BackupCatalog catalog)
{
    /// <returns>The backup's record with the result.</returns>
    /// <exception cref="Win32Exception">The process could not be started.</exception>
    /// <exception cref="InvalidDataException">The drill ended without a result.</exception>
    public async Task<BackupRecord> RunAsync(string file, CancellationToken cancellationToken)
    {
        // A drill that is killed cannot delete its copy of the store, which contains all Secrets.
        var scratch = Directory.CreateTempSubdirectory("mk-drill-");
        try
        {
            return await RunInAsync(scratch.FullName, file, cancellationToken);
        }
        finally
        {
            scratch.Delete(recursive: true);
        }
    }

    private async Task<BackupRecord> RunInAsync(string scratch, string file, CancellationToken cancellationToken)
    {
        var start = new ProcessStartInfo(program, ["drill", "--backup-dir", folder, "--backup", file])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["TMPDIR"] = scratch },
        };
        using var process = Programs.Start(start);
        try
        {
            LowerPriority(process);
            var (output, error) = (
                process.StandardOutput.ReadToEndAsync(cancellationToken), process.StandardError.ReadToEndAsync(cancellationToken));
            await process.WaitForExitAsync(cancellationToken);
            await Task.WhenAll(output, error);
            await Task.Yield(); // leaves the thread that polls the sockets and pipes, which the disk must not block
            var record = catalog.Read(file);
            return process.ExitCode == 0 || record.Failure is not null
                ? record
                : throw new InvalidDataException($"the restore drill exited with code {process.ExitCode}: {(await error).Trim()}");
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            throw;
        }
    }

    private static void LowerPriority(Process process)
    {
        try
        {
            process.PriorityClass = ProcessPriorityClass.BelowNormal;
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException)
        {
            // It has inherited an even lower priority, or has already exited.
        }
    }
}
