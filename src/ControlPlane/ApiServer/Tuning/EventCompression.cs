namespace MiniKube.ControlPlane.ApiServer.Tuning;

/// <summary>Compresses Events against the text that they have in common.</summary>
internal static class EventCompression
{
    /// <summary>The longest text.</summary>
    public const int MaxBytes = 4096;

    private static readonly TextCompressor Compressor = new(Preset.ToArray());

    private static ReadOnlySpan<byte> Preset => """
        "reason":"SuccessfulCreate","message":"Created pod: "reason":"SuccessfulDelete","message":"Deleted pod:
        "reason":"ScalingReplicaSet","message":"Scaled up replica set "reason":"Scheduled","message":"Successfully assigned
        "reason":"Pulled","message":"Container image already present on machine and can be accessed by the pod
        "reason":"Created","message":"Container created Container started Started container Stopping container registry.k8s.io/
        mk-controller-manager replicaset-controller deployment-controller default-scheduler "type":"Warning","eventTime":"20
        ReplicaSet","namespace":"kube-system Deployment","apiVersion":"apps/v1","resourceVersion":"
        "f:action":{},"f:eventTime":{},"f:note":{},"f:regarding":{},"f:reportingController":{},events.k8s.io/v1
        {"apiVersion":"v1","kind":"Event","metadata":{"name":"","creationTimestamp":"20
        ","managedFields":[{"manager":"kubelet","operation":"Update","apiVersion":"v1","time":"20
        ","fieldsType":"FieldsV1","fieldsV1":{"f:count":{},"f:firstTimestamp":{},"f:involvedObject":{},"f:lastTimestamp":{},"f:message
        ":{},"f:reason":{},"f:reportingComponent":{},"f:reportingInstance":{},"f:source":{"f:component":{},"f:host":{}},"f:type":{}}}]
        },"involvedObject":{"kind":"Pod","namespace":"default","name":"","uid":"","fieldPath":"spec.containers{
        ","source":{"component":"kubelet","host":""},"firstTimestamp":"20","lastTimestamp":"20
        ","count":1,"type":"Normal","eventTime":null,"reportingComponent":"kubelet","reportingInstance":"
        """u8;

    public static byte[] Compress(ReadOnlySpan<byte> text) => Compressor.Compress(text);

    public static byte[] Expand(ReadOnlySpan<byte> compressed) => TextCompressor.Expand(Preset, compressed);
}
