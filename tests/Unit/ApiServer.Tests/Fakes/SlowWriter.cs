using System.Collections.Concurrent;
using System.Globalization;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Meta;

namespace MiniKube.ApiServer.Tests.Fakes;

/// <summary>A store on a slow disk: creations and updates wait until <see cref="Sync"/>. Updates are atomic, and get a new
/// resourceVersion.</summary>
internal sealed class SlowWriter(InMemoryObjects objects) : IObjectWriter, IDisposable
{
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly SemaphoreSlim _begun = new(0);
    private readonly SemaphoreSlim _updating = new(1);

    /// <summary>The resource of each write that has begun.</summary>
    public ConcurrentQueue<string> Writes { get; } = new();

    /// <summary>Called when a write begins.</summary>
    public Action? OnWrite { get; set; }

    /// <summary>Completes the waiting writes. Later ones do not wait.</summary>
    public void Sync() => _synced.SetResult();

    /// <summary>Waits until one more write has begun.</summary>
    public async Task UntilWriteAsync() => Assert.True(await _begun.WaitAsync(TimeSpan.FromMinutes(5), CancellationToken.None));

    public async ValueTask<ApiObject> CreateAsync(RequestContext? cause, ResourceDescriptor resource, ApiObject obj,
        CancellationToken cancellationToken)
    {
        await BeginAsync(resource, cancellationToken);
        return await objects.CreateAsync(cause, resource, obj, cancellationToken);
    }

    public async ValueTask<ApiObject> UpdateAsync(RequestContext? cause, ResourceDescriptor resource, string ns, string name,
        Action<ApiObject> change, CancellationToken cancellationToken, string subresource = "")
    {
        await BeginAsync(resource, cancellationToken);
        await _updating.WaitAsync(cancellationToken);
        try
        {
            return await objects.UpdateAsync(cause, resource, ns, name, ChangeAndCount, cancellationToken, subresource);
        }
        finally
        {
            _updating.Release();
        }

        void ChangeAndCount(ApiObject obj)
        {
            change(obj);
            obj.Metadata.ResourceVersion = (obj.Metadata.Revision + 1).ToString(CultureInfo.InvariantCulture);
        }
    }

    public ValueTask ApplyStatusAsync(ResourceDescriptor resource, ApiObject configuration, string manager,
        CancellationToken cancellationToken) => objects.ApplyStatusAsync(resource, configuration, manager, cancellationToken);

    public ValueTask DeleteAsync(RequestContext? cause, ResourceDescriptor resource, string ns, string name, DeleteOptions? options,
        CancellationToken cancellationToken) => objects.DeleteAsync(cause, resource, ns, name, options, cancellationToken);

    public void Dispose()
    {
        _begun.Dispose();
        _updating.Dispose();
    }

    private Task BeginAsync(ResourceDescriptor resource, CancellationToken cancellationToken)
    {
        Writes.Enqueue(resource.Resource);
        OnWrite?.Invoke();
        _begun.Release();
        return _synced.Task.WaitAsync(cancellationToken);
    }
}
