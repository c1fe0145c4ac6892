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
            Environment = { ["TMPDIR"] = scratch },
        };
        var result = await Programs.FollowAsync(start, LowerPriority, readLine: _ => { }, cancellationToken);
        await Task.Yield(); // leaves the thread that polls the sockets and pipes, which the disk must not block
        var record = catalog.Read(file);
        return result.ExitCode == 0 || record.Failure is not null
            ? record
            : throw new InvalidDataException($"the restore drill exited with code {result.ExitCode}: {result.Error.Trim()}");
    }

    private static void LowerPriority(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            process.PriorityClass = ProcessPriorityClass.BelowNormal;
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException or ArgumentException)
        {
            // It has inherited an even lower priority, or has already exited.
        }
    }
}
