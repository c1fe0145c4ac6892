using MiniKube.ControlPlane.Store.Consensus;
using MiniKube.Simulation.Tests.Store.Engine;
using MiniKube.Store.Tests.Wal;

namespace MiniKube.Simulation.Tests.Store.Disks;

/// <summary>The ways in which a disk can be sick for a while, without losing what it has synced.</summary>
public enum DiskSickness
{
    None,
    Full,

    /// <summary>Reads work, and every change fails.</summary>
    ReadOnly,

    /// <summary>Half of all changes fail, before or after they have had their effect.</summary>
    IoErrors,

    /// <summary>No sync of the log returns.</summary>
    Hangs,

    /// <summary>The log has room, but less is free than the member wants. Releasing its reserve leaves too little to restore that.</summary>
    NearlyFull,

    /// <summary>Each sync of the log takes <see cref="StoreSettings.SlowSyncMillis"/>.</summary>
    Slow,
}

/// <summary>
/// A member's machine. Its log segments and snapshot files outlive the processes. The power can be cut before or after any disk operation.
/// </summary>
internal sealed class Machine
{
    /// <summary>The free space unless the disk is full.</summary>
    public const long DiskBytes = 1 << 30;

    private readonly MemoryWalDisk _log = new();
    private readonly SnapshotFolder _snapshots;
    private readonly Random _random;
    private readonly Action _checkThread;
    private int _operationsLeft;

    /// <param name="checkThread">Is called before each disk operation, and fails the run if code has left the simulation.</param>
    public Machine(Random random, Action checkThread)
    {
        _checkThread = checkThread;
        _random = random;
        _snapshots = new SnapshotFolder(this);
        Storage = new MemberStorage(new LogDisk(this, _log), _snapshots);
    }

    public MemberStorage Storage { get; }

    /// <summary>All operations fail until <see cref="PowerOn"/>.</summary>
    public bool IsOff { get; private set; }

    /// <summary>There is no space for new data.</summary>
    public bool IsFull => Sickness == DiskSickness.Full;

    public SimReserve Reserve { get; } = new();

    public long FreeBytes => Sickness switch
    {
        DiskSickness.Full => 0,
        DiskSickness.NearlyFull => (Reserve.Bytes / 2) + (Reserve.IsMissing ? Reserve.Bytes : 0),
        _ => DiskBytes,
    };

    public DiskSickness Sickness { get; private set; }

    /// <summary>The disk is slow, whatever else it suffers.</summary>
    public bool IsAlsoSlow { get; set; }

    /// <summary>An operation has failed since the process started, so the process may end.</summary>
    public bool HasFailedOperation { get; private set; }

    /// <summary>Bits were flipped, so the member may refuse to start.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>Called when the power is cut during an operation.</summary>
    public Action? Failed { get; set; }

    /// <summary>Cuts the power after the given number of operations.</summary>
    public void CutPowerIn(int operations) => _operationsLeft = operations;

    /// <summary>Cuts the power now. A random part of the unsynced data survives.</summary>
    public void CutPower()
    {
        IsOff = true;
        _operationsLeft = 0;
        _log.Crash(new Random(_random.Next()));
        _snapshots.Crash(_random);
    }

    public void PowerOn() => (IsOff, HasFailedOperation) = (false, false);

    public void Become(DiskSickness sickness)
    {
        Sickness = sickness;
        _log.FreeBytes = IsFull ? 0 : long.MaxValue;
    }

    /// <summary>Flips one bit in a random file, if there is one.</summary>
    public bool FlipBit()
    {
        IReadOnlyList<string> names = _log.List();
        bool inLog = _random.Next(3) > 0 || !_snapshots.FlipBit(_random);
        if (inLog && names.Count == 0) return false;
        IsDamaged = true;
        if (!inLog) return true;
        byte[] bytes = _log[names[_random.Next(names.Count)]];
        int used = bytes.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        bytes[_random.Next(Math.Max(1, used))] ^= (byte)(1 << _random.Next(8));
        return true;
    }

    /// <summary>Performs a disk operation, unless the power is off or is cut before or after it.</summary>
    public T Do<T>(Func<T> operation)
    {
        _checkThread();
        if (IsOff) throw new PowerCutException();
        if (_operationsLeft == 0 || --_operationsLeft > 0) return operation();
        if (_random.Next(2) == 0) operation();
        CutPower();
        Failed?.Invoke();
        throw new PowerCutException();
    }

    /// <summary>Performs an operation that changes the disk.</summary>
    public T Change<T>(Func<T> operation) => Do(() =>
    {
        if (Sickness == DiskSickness.ReadOnly) Fail("Read-only file system");
        bool fails = Sickness == DiskSickness.IoErrors && _random.Next(2) == 0;
        if (!fails) return operation();
        if (_random.Next(2) == 0) operation();
        Fail("Input/output error");
        return default!;
    });

    public void Change(Action operation) => Change(() =>
    {
        operation();
        return 0;
    });

    private void Fail(string message)
    {
        HasFailedOperation = true;
        throw new IOException(message);
    }
}
