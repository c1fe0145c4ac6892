using System.Text;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Requests.Validation;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta.Validation;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ControlPlane.ApiServer.Resources.Core;

public static class ConfigMapResource
{
    public static ResourceDescriptor Descriptor { get; } = new()
    {
        Type = BuiltInResources.Of<ConfigMap>(),
        Strategy = new ConfigMapStrategy(),
        Printer = new ConfigMapTable(),
    };
}

/// <summary>
/// The keys of a config map are valid file names, its values have at most 1 MiB in total, and an immutable config map cannot be changed.
/// </summary>
public sealed class ConfigMapStrategy : TypedStrategy<ConfigMap>
{
    protected override void Validate(RequestContext c, ConfigMap obj, FieldErrors errors)
    {
        var data = FieldPath.Of("data");
        var binary = FieldPath.Of("binaryData");
        foreach (string key in obj.Data?.Keys ?? [])
        {
            errors.Rule(data.Key(key), key, NameRules.ConfigKey(key));
            if (obj.BinaryData?.ContainsKey(key) == true)
                errors.Invalid(data.Key(key), key, "duplicate of key present in binaryData");
        }
        foreach (string key in obj.BinaryData?.Keys ?? [])
            errors.Rule(binary.Key(key), key, NameRules.ConfigKey(key));
        long size = (obj.Data?.Values.Sum(v => (long)Encoding.UTF8.GetByteCount(v)) ?? 0)
            + (obj.BinaryData?.Values.Sum(v => v.LongLength) ?? 0);
        if (size > DataRules.MaxSize)
            errors.Add(FieldError.TooLong(FieldPath.Of(""), DataRules.MaxSize));
    }

    protected override void ValidateUpdate(RequestContext c, ConfigMap obj, ConfigMap old, FieldErrors errors)
    {
        if (old.Immutable == true)
        {
            DataRules.StaysImmutable(obj.Immutable, errors);
            DataRules.StaysSame(FieldPath.Of("data"), obj.Data, old.Data, errors);
            DataRules.StaysSame(FieldPath.Of("binaryData"), obj.BinaryData, old.BinaryData, errors);
        }
        Validate(c, obj, errors);
    }
}
