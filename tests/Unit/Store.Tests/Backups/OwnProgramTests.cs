using MiniKube.ControlPlane.Store.Backups;

namespace MiniKube.Store.Tests.Backups;

public sealed class OwnProgramTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-program-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Drills_and_uploads_start_the_native_executable_by_the_name_of_the_store()
    {
        File.WriteAllText($"{_folder}/mk", "");
        Assert.Equal("/links/mk-store", BackupLoop.OwnProgram($"{_folder}/mk", "/links/mk-store"));
        File.CreateSymbolicLink($"{_folder}/mk-store", "mk");
        Assert.Equal($"{_folder}/mk-store", BackupLoop.OwnProgram($"{_folder}/mk", "mk-testing-host"));
    }

    [Fact]
    public void A_renamed_launcher_of_the_assembly_starts_itself() =>
        Assert.Equal($"{_folder}/etcd", BackupLoop.OwnProgram($"{_folder}/etcd", $"{_folder}/mk-store.dll"));
}
