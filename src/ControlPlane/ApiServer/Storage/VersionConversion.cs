using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Protections;
using MiniKube.ControlPlane.ApiServer.Webhooks;
using MiniKube.Machinery.Api.Apply;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Schema;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>Converts objects between versions where only a webhook can do that. Nothing happens to objects of other resources. What has
/// been converted for readers of a cache is remembered for as long as the cache has the object, unless the webhook has made it much larger.
/// </summary>
public static class VersionConversion
{
    private const int SmallBytes = 32 * 1024;
    private const int VersionsAtOnce = 4;
    private const int CheckSeconds = 3;
    private const int CheckedBytesPerSecond = 64 * 1024;

    /// <summary>Objects are sent together up to this size. The response can be read even if they become 25 times as large.</summary>
    private const int BatchBytes = 128 * 1024;

    private static readonly ConditionalWeakTable<StoredObject, Task<StoredObject>> Converted = new();

    /// <summary>Converted objects that are too large to cache. Concurrent requests share them through weak references.</summary>
    private static readonly ConditionalWeakTable<StoredObject, WeakReference<StoredObject>> Grown = new();

    /// <summary>Whether only a webhook can tell what the object, and its labels, look like in the version of the resource.</summary>
    public static bool NeedsWebhook(this ResourceDescriptor resource, StoredObject obj) =>
        resource.StoredAs?.Converter is not null && !IsServed(resource, obj);

    public static bool IsRemembered(StoredObject obj) => Converted.TryGetValue(obj, out var known) && known.IsCompletedSuccessfully;

    /// <summary>A cached object in the version of its resource.</summary>
    public static async ValueTask<StoredObject> ToServedAsync(this ResourceDescriptor resource, StoredObject obj,
        CancellationToken cancellationToken)
    {
        await obj.LoadAsync().WaitAsync(cancellationToken);
        return resource.StoredAs?.Converter is not { } converter || IsServed(resource, obj)
            ? obj
            : await ConvertOnceAsync(resource, converter, obj, cancellationToken);
    }

    /// <summary>Converts the object again, so that a write does not store a wrong result from a webhook that has since been fixed.
    /// If this fails, lists and watches keep the remembered conversion.</summary>
    /// <param name="sharesGrown">Whether to use a large result that other requests have in memory.</param>
    public static async ValueTask<StoredObject> ToServedAfreshAsync(this ResourceDescriptor resource, StoredObject obj, bool sharesGrown,
        CancellationToken cancellationToken)
    {
        await obj.LoadAsync().WaitAsync(cancellationToken);
        if (resource.StoredAs?.Converter is not { } converter || IsServed(resource, obj))
            return obj;
        if (!sharesGrown)
            Grown.Remove(obj);
        Converted.TryGetValue(obj, out var outdated);
        var one = new ConvertedList([obj]);
        await ConvertBatchAsync(resource, converter, one, [0], cancellationToken, outdated);
        return one[0];
    }

    /// <exception cref="StatusException">413: the converted objects exceed <see cref="ConvertedList.MaxGrownBytes"/>.</exception>
    public static async ValueTask<IReadOnlyList<StoredObject>> ToServedAsync(this ResourceDescriptor resource,
        IReadOnlyList<StoredObject> objects, CancellationToken cancellationToken)
    {
        IReadOnlyList<StoredObject> served = await resource.ToServedPrefixAsync(objects, cancellationToken);
        return served.Count == objects.Count
            ? served
            : throw ApiErrors.RequestEntityTooLarge($"the selected {resource.QualifiedResource} are too large after conversion");
    }

    /// <summary>Converts objects in order until <see cref="ConvertedList.MaxGrownBytes"/> is reached, but always at least one.</summary>
    public static async ValueTask<IReadOnlyList<StoredObject>> ToServedPrefixAsync(this ResourceDescriptor resource,
        IReadOnlyList<StoredObject> objects, CancellationToken cancellationToken)
    {
        if (resource.StoredAs?.Converter is not { } converter)
            return objects;
        var served = new ConvertedList([.. objects]);
        var batch = new List<int>();
        long size = 0;
        int i = 0;
        for (; i < served.Count && !served.IsFull; i++)
        {
            if (IsServed(resource, served[i]) || await TakeConvertedAsync(served, i))
                continue;
            if (batch.Count > 0 && size + served[i].Json.Length > BatchBytes)
                await ConvertBatchAsync(resource, converter, served, batch, cancellationToken);
            size = (batch.Count == 0 ? 0 : size) + served[i].Json.Length;
            batch.Add(i);
        }
        if (batch.Count > 0 && (!served.IsFull || batch[0] == 0))
            await ConvertBatchAsync(resource, converter, served, batch, cancellationToken);
        return served.Take(batch.Count > 0 ? batch[0] : i);
    }

    /// <summary>An object as the store has it, in the version of its resource.</summary>
    public static async ValueTask<ApiObject> ToServedAsync(this ResourceDescriptor resource, ApiObject obj,
        CancellationToken cancellationToken) =>
            resource.StoredAs?.Converter is null ? obj : await ConvertAsync(obj, resource, resource, cancellationToken);

    /// <summary>The document in the version in which it is stored.</summary>
    /// <exception cref="StatusException">413: it could not be read in another version, and would break the lists of all namespaces.
    /// </exception>
    public static async ValueTask<JsonObject> ToStoredAsync(this ResourceDescriptor resource, JsonObject document, TimeProvider time,
        CancellationToken cancellationToken, IRequestMemory? memory = null)
    {
        if (resource.StoredAs is not { Converter: { } converter } form)
            return document;
        JsonObject stored = await ConvertAsync(converter, document, converter.StoredVersion, memory, cancellationToken);
        if (!ReferenceEquals(stored, document) && form.SchemaOf(converter.StoredVersion) is { } schema)
            Pruner.Prune(stored, schema);
        byte[] json = ObjectCodec.Read(resource, ObjectJson.ToBytes(stored), long.MaxValue).Json;
        if (json.Length > SmallBytes)
            await Parallel.ForEachAsync(form.ServedVersions.Where(version => version != converter.StoredVersion),
                new ParallelOptions { MaxDegreeOfParallelism = VersionsAtOnce, CancellationToken = cancellationToken },
                (version, stop) => CheckSizeAsync(converter, json, version, time, stop));
        cancellationToken.ThrowIfCancellationRequested();
        return stored;
    }

    private static async ValueTask CheckSizeAsync(IVersionConverter converter, byte[] json, string version, TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(CheckSeconds + (json.Length / CheckedBytesPerSecond)), time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(deadline.Token, cancellationToken);
        try
        {
            await converter.ConvertAsync([ObjectJson.Parse(json)], version, stop.Token);
        }
        catch (StatusException e) when (ExceededLimit(e))
        {
            throw ApiErrors.RequestEntityTooLarge($"the object could not be read in all versions: {e.Message}");
        }
        catch (Exception e) when (e is StatusException or OperationCanceledException)
        {
            // Other failures do not count: in Kubernetes, a write in the stored version does not need the webhook.
        }
    }

    /// <summary>Whether a conversion has failed at a limit that Kubernetes does not have. A large object can cause that.</summary>
    public static bool ExceededLimit(StatusException failure) =>
        failure is { Code: 429 } or { InnerException: WebhookException { IsTooLarge: true } };

    /// <summary>Whether two versions of a custom resource differ only in their schemas, because it has no conversion webhook.</summary>
    public static bool DifferOnlyInSchema(ResourceDescriptor from, ResourceDescriptor to) =>
        to is { IsCustom: true, StoredAs.Converter: null } && from.GroupVersion != to.GroupVersion;

    /// <summary>The same object in another version of its resource.</summary>
    public static async ValueTask<ApiObject> ConvertAsync(ApiObject obj, ResourceDescriptor from, ResourceDescriptor to,
        CancellationToken cancellationToken, IRequestMemory? memory = null)
    {
        JsonObject document = obj.Copy().Edit();
        if (from.StoredAs is { } source)
            document = source.ToStored(document);
        if (to.StoredAs?.Converter is { } converter)
            document = await ConvertAsync(converter, document, to.GroupVersion, memory, cancellationToken);
        if (to.IsCustom) // it may have more defaults than the version for which the request got its seats
            memory?.Hold(ObjectWeight.Of(bytes: 0, JsonExtent.Of(document).Values * to.Schema.DefaultGrowth / from.Schema.DefaultGrowth));
        if (to.StoredAs is { } target)
            document = target.Converter is null ? target.FromStored(document) : target.FromConverted(document);
        memory?.Hold(ObjectWeight.Of(JsonExtent.Of(document)));
        return new ApiObject(document);
    }

    /// <summary>What apply needs for the fields that are owned in other versions; null if all versions have the same fields.</summary>
    public static OtherVersions? OtherVersions(this ResourceDescriptor resource, IRequestMemory? memory,
        CancellationToken cancellationToken) =>
        resource.StoredAs is { Converter: { } converter } form
            ? new(form.SchemaOf, async (obj, version) => await ConvertAsync(converter, obj, version, memory, cancellationToken))
            : null;

    /// <param name="memory">A webhook can make a small object very large.</param>
    private static async Task<JsonObject> ConvertAsync(IVersionConverter converter, JsonObject document, string version,
        IRequestMemory? memory, CancellationToken cancellationToken)
    {
        JsonObject converted = (await converter.ConvertAsync([document], version, cancellationToken))[0];
        memory?.Hold(ObjectWeight.Of(JsonExtent.Of(converted)));
        return converted;
    }

    private static bool IsServed(ResourceDescriptor resource, StoredObject obj) =>
        JsonMember.Text(obj.Json, "apiVersion"u8) == resource.GroupVersion;

    /// <summary>Replaces one of the objects if its conversion is remembered.</summary>
    private static async ValueTask<bool> TakeConvertedAsync(ConvertedList objects, int i, Task<StoredObject>? outdated = null)
    {
        if (Converted.TryGetValue(objects[i], out Task<StoredObject>? known) && known != outdated && known.IsCompletedSuccessfully)
            objects[i] = await known;
        else if (Grown.TryGetValue(objects[i], out WeakReference<StoredObject>? grown) && grown.TryGetTarget(out StoredObject? shared))
            objects[i] = shared;
        else
            return false;
        return true;
    }

    /// <summary>Parsed objects take fifty times their size. So the readers of a namespace convert one batch at a time, and those that
    /// have waited use what the others have converted.</summary>
    /// <param name="batch">Which of the objects to replace. Afterwards it contains those that did not fit.</param>
    /// <param name="outdated">A remembered conversion that must not be used.</param>
    private static async Task ConvertBatchAsync(ResourceDescriptor resource, IVersionConverter converter, ConvertedList objects,
        List<int> batch, CancellationToken cancellationToken, Task<StoredObject>? outdated = null)
    {
        // An object that makes the webhook hang must not hold up the other namespaces of its batch.
        string ns = objects[batch[0]].Namespace;
        using IDisposable? turn = !converter.TakesTurns ? null
            : await ConversionTurns.EnterAsync(resource, batch.All(i => objects[i].Namespace == ns) ? ns : "",
                isSmall: objects is [{ Json.Length: <= SmallBytes }], cancellationToken);
        foreach (int i in batch.ToArray())
            if (!objects.IsFull && await TakeConvertedAsync(objects, i, outdated))
                batch.Remove(i);
        IReadOnlyList<JsonObject> converted =
            await converter.ConvertAsync([.. batch.Select(i => objects[i].Parse())], resource.GroupVersion, cancellationToken);
        int done = 0;
        foreach (var (i, document) in batch.Zip(converted).TakeWhile(_ => done == 0 || !objects.IsFull))
        {
            done++;
            StoredObject stored = objects[i];
            objects[i] = Served(resource, stored, document);
            if (MayKeep(stored, objects[i]))
            {
                Converted.AddOrUpdate(stored, Task.FromResult(objects[i]));
                continue;
            }
            Grown.AddOrUpdate(stored, new(objects[i]));
            Converted.Remove(stored);
        }
        batch.RemoveRange(0, done);
    }

    /// <summary>The store limits the memory for objects, but not for what a webhook makes of them.</summary>
    private static bool MayKeep(StoredObject obj, StoredObject converted) => !StoredObject.HasGrownMuch(obj.Size, converted.Json.Length);

    /// <summary>All watches that wait for an object share one conversion. It does not end with the request that was first.</summary>
    private static async Task<StoredObject> ConvertOnceAsync(ResourceDescriptor resource, IVersionConverter converter, StoredObject obj,
        CancellationToken cancellationToken)
    {
        // Not started before it is in the table, because nobody would observe the failure of a conversion that has lost a race.
        // Unlike a Lazy, this does not block other readers while the conversion starts.
        var start = new Task<Task<StoredObject>>(async () =>
        {
            var one = new ConvertedList([obj]);
            await ConvertBatchAsync(resource, converter, one, [0], CancellationToken.None);
            return one[0];
        });
        Task<StoredObject> own = start.Unwrap(), conversion = Converted.GetOrAdd(obj, own);
        if (conversion == own)
            start.RunSynchronously(TaskScheduler.Default);
        await ForgetUnlessKeptAsync(obj, conversion).WaitAsync(cancellationToken);
        return await conversion;
    }

    /// <summary>Also if every request that has waited for the conversion is gone.</summary>
    private static async Task ForgetUnlessKeptAsync(StoredObject obj, Task<StoredObject> conversion)
    {
        await ((Task)conversion).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!conversion.IsCompletedSuccessfully || !MayKeep(obj, await conversion))
            Converted.Remove(obj);
    }

    private static StoredObject Served(ResourceDescriptor resource, StoredObject obj, JsonObject converted)
    {
        var served = new ApiObject(resource.StoredAs!.FromConverted(converted));
        return new StoredObject
        {
            Key = obj.Key,
            Namespace = obj.Namespace,
            Name = obj.Name,
            ResourceVersion = obj.ResourceVersion,
            Labels = served.Metadata.Labels,
            Fields = ObjectCodec.Fields(resource, served.Json),
            Json = served.Json,
        };
    }
}
