using System.Text.Json;
using Grpc.Core;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.ControlPlane.ApiServer.Storage.Etcd;
using MiniKube.Machinery.Api.Errors;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Registry;

public sealed partial class ObjectRegistry
{
    /// <summary>Removes a stored value that cannot be decrypted or decoded. Finalizers and admission do not apply, because they need
    /// the object.</summary>
    /// <exception cref="StatusException">404; 409: the object can be read, or has changed meanwhile; 503.</exception>
    internal async Task DeleteUnreadableAsync(RequestContext c, CancellationToken cancellationToken)
    {
        var resource = DocumentRules.Name(c.Resource);
        var key = keys.Key(c.Resource, c.Namespace, c.Name);
        try
        {
            var (value, _) = await client.GetAsync(key, 0, cancellationToken);
            if (value is null)
                throw ApiErrors.NotFound(resource, c.Name);

            if (await IsReadableAsync(c.Resource, value))
            {
                throw ApiErrors.Conflict(resource, c.Name, $"StorageError: invalid object, Code: 4, Key: {key}, ResourceVersion: 0, "
                    + "AdditionalErrorMsg: unsafe deletion is not allowed because the object is decodable from storage");
            }

            if (!c.DryRun && !(await client.DeleteAsync(key, value.ModRevision, c.Deadline)).Written)
                throw ApiErrors.Conflict(resource, c.Name);
        }
        catch (RpcException e)
        {
            throw StoreErrors.ToStatus(e, write: true);
        }
    }

    private async ValueTask<bool> IsReadableAsync(ResourceDescriptor resource, KeyValue value)
    {
        try
        {
            var plain = await DecryptAsync(resource, value);
            ObjectCodec.Read(resource, plain.Value.Span, value.ModRevision);
            return true;
        }
        catch (Exception e) when (e is JsonException or StatusException { Code: 500 })
        {
            return false;
        }
    }
}
