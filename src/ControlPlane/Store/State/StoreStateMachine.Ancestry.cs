using MiniKube.Store.V1;

namespace MiniKube.ControlPlane.Store.State;

/// <summary>The restores that led to this cluster.</summary>
internal sealed partial class StoreStateMachine
{
    private volatile Ancestry _ancestry = new();

    /// <summary>It is replaced, and never changed. Any thread.</summary>
    public Ancestry Ancestry => _ancestry;

    /// <summary>Whether the members were restored one by one, and have not yet applied a <see cref="RestoreCompletion"/>.</summary>
    public bool IsRestoreIncomplete => _ancestry is { Ancestors.Count: > 0, RestoredAt: 0 };

    private RestoreCompletion CompleteRestore(RestoreCompletion request)
    {
        if (!IsRestoreIncomplete)
        {
            return request;
        }

        if (request.Revision > _keys.Revision)
        {
            _keys.MoveRevision(request.Revision);
            _keys.Compact(request.Revision);
            _hasUnseen = true;
        }

        _ancestry = new Ancestry(_ancestry) { RestoredAt = request.RestoredAt };
        return request;
    }
}
