using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ControlPlane.ApiServer.Registry;

/// <summary>One named step of a create or an update. It refuses the write by throwing <see cref="StatusException"/>.</summary>
public sealed record WriteStep(string Name, Func<Write, ValueTask> RunAsync)
{
    /// <summary>The name of the last step.</summary>
    public const string Storage = "storage";

    /// <summary>A step that never waits.</summary>
    public static WriteStep Of(string name, Action<Write> run) => new(name, write =>
    {
        run(write);
        return default;
    });
}

/// <summary>Sees each object that is about to be sent to the store, and may refuse it.</summary>
public interface IPutGuard
{
    void BeforePut(RequestContext c, int bytes);
}

/// <summary>One attempt to create or update an object, as it passes through its steps.</summary>
public sealed class Write(RequestContext context, IAdmissionGate admission, CancellationToken cancellationToken)
{
    public RequestContext Context => context;

    public IAdmissionGate Admission => admission;

    public CancellationToken Cancellation => cancellationToken;

    public required ApiObject Incoming { get; set; }

    /// <summary>Null for a new object.</summary>
    public ApiObject? Old { get; init; }

    /// <summary>Null for a new object.</summary>
    internal UpdateRequest? Update { get; init; }

    /// <summary>Whether the object already has its managedFields (apply).</summary>
    internal bool ManagesFields { get; init; }

    /// <summary>Whether admission has touched the object. It may have undone what the client has changed.</summary>
    internal bool IsMutated { get; set; }

    /// <summary>The object before its name was generated; null if the client or admission has named it.</summary>
    internal (byte[] Json, JsonArray? Owners)? Unnamed { get; set; }

    internal bool IsNameTaken { get; set; }

    internal IAllocation? Allocation { get; set; }

    /// <summary>Null while the store has not responded.</summary>
    internal bool? IsStored { get; set; } = false;

    internal Attempt<UpdateResult> Result { get; set; }

    /// <summary>Runs the steps, then releases the locks of admission and tells the allocation what has happened.</summary>
    internal async ValueTask RunAsync(WriteStep[] steps)
    {
        try
        {
            foreach (WriteStep step in steps)
                await step.RunAsync(this);
        }
        catch (Exception e) when (e is StatusException { Code: < 500 or 503 } or OperationCanceledException)
        {
            IsStored = false; // a cancelled write was not sent, and one that may have been applied gets 504
            throw;
        }
        finally
        {
            context.EndWrite();
            if (Allocation is not null && IsStored is { } known)
                await Allocation.FinishAsync(known, CancellationToken.None);
        }
    }
}
