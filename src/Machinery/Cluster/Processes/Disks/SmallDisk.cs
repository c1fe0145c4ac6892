using System.Globalization;
using MiniKube.Machinery.Hosting.Files;

namespace MiniKube.Machinery.Cluster.Processes.Disks;

/// <summary>
/// A small disk for one folder, which can be filled without filling the machine's. It is a file system in a file, so its contents survive a
/// restart of the machine. The owner of the folder must not run while the disk is mounted or removed.
/// </summary>
/// <param name="image">The file; it exists as long as the data is in it.</param>
/// <param name="container">A process of the container in which the disk is mounted; null to mount it where this program runs.</param>
internal sealed class SmallDisk(string folder, string image, int? container)
{
    /// <summary>Mounts a file. A container has no device files for this until they are created.</summary>
    private static readonly string Mount = ShellScripts.Inline("mount-disk.sh");

    /// <summary>More than a member of the store reserves for its recovery.</summary>
    private const long FreeBytes = 128 << 20;

    private readonly string _process = container is null ? "/proc/self" : $"/proc/{container}";

    public string Folder => folder;

    private string Filler => Mounted(folder, "filler");

    private string Copy => image + ".copy";

    public bool IsMounted => MountTable.Read(_process + "/mountinfo").Any(m => m.Point == folder);

    /// <summary>False if the contents of the folder are on the disk, and that is not mounted.</summary>
    public bool HasContents => !File.Exists(image) || IsMounted;

    /// <summary>The disk for the data folder of a process.</summary>
    public static SmallDisk Of(ClusterProcess process, ClusterPaths paths)
    {
        const string Flag = "--data-dir=";
        var data = process.Spec.Arguments.FirstOrDefault(a => a.StartsWith(Flag, StringComparison.Ordinal))?[Flag.Length..]
            ?? Path.Combine(paths.Root, process.Name);
        return new(data, data + ".disk", process.Container is { IsHere: false } other ? other.Pid : null);
    }

    /// <summary>Moves the contents of the folder to a new disk, unless they are on one.</summary>
    public async Task MountAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(image)) await CreateAsync(cancellationToken).ConfigureAwait(false);
        Directory.CreateDirectory(folder);
        if (!IsMounted) await RunAsync("sh", ["-c", Mount, "mount", image, folder], cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Fills the disk to the last byte.</summary>
    public void Fill()
    {
        using var filler = new FileStream(Filler, FileMode.Append, FileAccess.Write, FileShare.Read, bufferSize: 0);
        for (var chunk = new byte[1 << 20]; chunk.Length >= 4096;)
        {
            try
            {
                filler.Write(chunk);
            }
            catch (IOException)
            {
                chunk = new byte[chunk.Length / 4];
            }
        }
    }

    /// <summary>Frees the space.</summary>
    public void Free() => File.Delete(Filler);

    /// <summary>Moves the contents back to the machine's disk.</summary>
    public async Task RemoveAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(image)) return;
        await MountAsync(cancellationToken).ConfigureAwait(false);
        Free();
        // An earlier attempt may have been interrupted. Files that no longer exist must not come back.
        if (Directory.Exists(Copy)) Directory.Delete(Copy, recursive: true);
        await CopyAsync(folder, Copy, cancellationToken).ConfigureAwait(false);
        await RunAsync("umount", [folder], cancellationToken).ConfigureAwait(false);
        Directory.Delete(folder, recursive: true);
        Directory.Move(Copy, folder);
        DurableFiles.SyncFolder(Path.GetDirectoryName(folder)!);
        File.Delete(image);
    }

    private async Task CreateAsync(CancellationToken cancellationToken)
    {
        var used = await RunAsync("du", ["-s", "-B1", folder], cancellationToken).ConfigureAwait(false);
        var temporary = image + ".new";
        try
        {
            var options = new FileStreamOptions
            {
                Mode = FileMode.Create,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite, // it gets a copy of the store
            };
            await using (var file = new FileStream(temporary, options))
                file.SetLength(long.Parse(used.Split('\t')[0], CultureInfo.InvariantCulture) + FreeBytes);
            await RunAsync("mkfs.ext4", ["-q", "-m", "0", temporary], cancellationToken).ConfigureAwait(false);
            await CopyToAsync(temporary, cancellationToken).ConfigureAwait(false);
            File.Move(temporary, image);
            DurableFiles.SyncFolder(Path.GetDirectoryName(image)!);
        }
        finally
        {
            File.Delete(temporary);
        }

        // From here on the only copy is in the image: the folder must never be served without it.
        foreach (var entry in new DirectoryInfo(folder).EnumerateDirectories()) entry.Delete(recursive: true);
    }

    /// <summary>Copies the contents of the folder to a disk. Whatever happens, that is not mounted afterwards.</summary>
    private async Task CopyToAsync(string disk, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(Copy);
        await RunAsync("sh", ["-c", Mount, "mount", disk, Copy], cancellationToken).ConfigureAwait(false);
        try
        {
            Directory.Delete(Mounted(Copy, "lost+found"));
            await CopyAsync(folder, Copy, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            await RunAsync("umount", [Copy], CancellationToken.None).ConfigureAwait(false);
        }

        Directory.Delete(Copy);
    }

    /// <summary>The path of a file on a disk that may be mounted in a container only.</summary>
    private string Mounted(string mountPoint, string name) => $"{_process}/root{mountPoint}/{name}";

    /// <summary>The copy is synced, because the original is deleted next.</summary>
    private Task CopyAsync(string from, string to, CancellationToken cancellationToken) =>
        RunAsync("sh", ["-c", ShellScripts.Inline("copy-disk.sh"), "copy", from, to], cancellationToken);

    private async Task<string> RunAsync(string program, string[] arguments, CancellationToken cancellationToken) =>
        (await Tool.RunInAsync(container is null ? [] : [$"--target={container}", "--mount", "--pid"], [program, .. arguments], null,
            cancellationToken).ConfigureAwait(false)).Require();
}
