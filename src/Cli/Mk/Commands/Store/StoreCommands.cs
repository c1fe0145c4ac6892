using System.CommandLine;
using MiniKube.Cli.Mk.Needs;

namespace MiniKube.Cli.Mk.Commands.Store;

/// <summary>
/// <c>mk store …</c>: the commands of etcdctl for the store of the local cluster or any other, and backups.
/// </summary>
public static class StoreCommands
{
    public static Command Build(TimeProvider time) => new Command("store", "Read, change, back up and restore the store")
    {
        StatusCommands.Status(),
        MemberCommands.Build(),
        KeyCommands.Get(),
        KeyCommands.Put(),
        KeyCommands.Delete(),
        KeyCommands.Watch(),
        TransactionCommand.Build(),
        LeaseCommands.Build(),
        LockCommands.Lock(time),
        LockCommands.Elect(time),
        UserCommands.Users(),
        RoleCommands.Build(),
        UserCommands.Authentication(),
        SnapshotCommands.Build(time),
        BackupCommands.List(time),
        BackupCommands.Drill(),
        RecoverCommand.Build(time),
        UpkeepCommands.Alarms(),
        UpkeepCommands.Compact(),
        UpkeepCommands.Defrag(),
        UpkeepCommands.MoveLeader(),
        CheckCommands.Hash(),
        CheckCommands.Check(time),
    }.WorksEverywhere();
}
